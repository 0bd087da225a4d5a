package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.SharedTroubles.Scenario;

/** See {@link SharedTroubles}. */
@Tag("slow")
class SharedTroublesTest {
    private static final String DISCONNECTED = "is disconnected";

    enum Fault {
        CUT_OFF_SERVER_CLOSES_AT_ONCE(
                Scenario.BLIP_OF_AN_OBSERVER,
                DISCONNECTED,
                edit("frontend/session/Sessions", ">= options.get().syncLimitMillis()", ">= 0")),
        CUT_OFF_SERVER_HOLDS_FOR_EVER(
                Scenario.LASTING_PARTITION,
                "stays with a server",
                edit("frontend/session/Sessions", "holdClients(view, now);", "")),
        EVERY_SLOW_MEMBER_LEAVES(
                Scenario.CRASH_ON_SLOW_DISKS,
                "no write completes",
                List.of(PlantedBug.edit(
                        "context/DiskPace",
                        "isOvertaken && stall.nanos() > Math.max(context.options.slowTimeoutNanos(), usualLimit)",
                        "stall.nanos() > context.options.slowTimeoutNanos()"))),
        ADMITS_AT_ANY_PRICE(
                Scenario.RETURN_ON_SLOW_DISKS,
                "no write completes",
                List.of(PlantedBug.edit("election/Succession", "!context.diskPace.isViewChangeCostly()", "true"))),
        OBSERVER_WAITS_FOR_THE_LOG(
                Scenario.OBSERVER_ON_SLOW_DISKS,
                DISCONNECTED,
                edit("frontend/session/SessionReports", "STUCK_MILLIS = 500", "STUCK_MILLIS = 500_000")),
        OBSERVER_GIVES_UP_ON_FAR_MEMBERS(
                Scenario.FAR_OBSERVER_ON_SLOW_DISKS,
                DISCONNECTED,
                edit("frontend/session/Renewals", "SECONDS.toNanos(4)", "SECONDS.toNanos(1)")),
        EVERY_EXPIRY_TAKES_TWO_MARKERS(
                Scenario.DEATH_ON_SLOW_DISKS,
                "a lock passes on",
                edit("frontend/session/Expiries", "= queue.wasDisturbed(suspects)", "= true")),
        A_MARKER_WAITS_FOR_THE_ONE_BEFORE(
                Scenario.MANY_DEATHS_ON_SLOW_DISKS,
                "a lock passes on",
                edit("frontend/session/ExpiryQueue", "totalMax - suspects.size()", "hasSuspects() ? 0 : totalMax")),
        A_LATE_REPLY_GIVES_NO_TIME(
                Scenario.LATE_REPLY,
                "while its client trusts it",
                edit("frontend/session/LocalSession", "heard(startMillis);", "")),
        CLIENTS_WAIT_FOR_A_DEAD_MEMBER(
                Scenario.RECONNECTION_IN_A_VIEW_CHANGE,
                "cannot reconnect",
                edit("frontend/session/OwnerRenewals", "&& session.wasTimedOnlyHere", "&& false")),
        OBSERVER_GIVES_UP_ON_IDLE_CLIENTS(
                Scenario.BLIP_OF_AN_OBSERVER,
                DISCONNECTED,
                edit("frontend/session/ExpiryGuard", "SECONDS.toNanos(3)", "SECONDS.toNanos(6)")),
        A_SLOW_DISK_COUNTS_AS_A_BROKEN_LINK(
                Scenario.UNSYNCED_WRITES_ON_SLOW_DISKS,
                "the view has changed",
                List.of(PlantedBug.edit("election/NextSlot", " && sender != rank && blames", " && blames"))),
        HARM_FROM_SLOW_DISKS_OUTLASTS_THEM(
                Scenario.UNSYNCED_WRITES_ON_SLOW_DISKS,
                "the view has changed",
                List.of(PlantedBug.edit("election/NextSlot", "!context.diskPace.isViewChangeCostly()", "true"))),
        A_REPORT_JUST_MISSES_THE_NEXT_PING(
                Scenario.BLIP_OF_AN_OBSERVER,
                DISCONNECTED,
                edit("frontend/session/ReportSchedule", "PING_JITTER_MILLIS = 250", "PING_JITTER_MILLIS = 0")),
        STANDBY_GIVES_UP_ON_EVERY_FEEDER(
                Scenario.STANDBY_ON_SLOW_DISKS,
                "does not catch up",
                List.of(PlantedBug.edit("following/Follower", "context.peers.commitLimitNanos() / 2", "0"))),
        LONG_REQUEST_STOPS_YIELDING(
                Scenario.CRASH_DURING_A_LONG_REQUEST,
                "without yielding",
                edit("replica/Incarnation", "applyFirst(turn);", "applyFirst(mustNotRest() ? Turn.ENDLESS : turn);")),
        READ_FORGETS_THE_OLD_VIEW(
                Scenario.READ_BEHIND_A_LONG_REQUEST,
                "a read of an acknowledged write",
                List.of(PlantedBug.edit("UnappliedWrites", "order > applied ? Order.NONE : UNTOUCHED", "UNTOUCHED"))),
        BLAMES_THE_LAST_LINK_TO_RETURN(
                Scenario.UNEVEN_END_OF_A_BLIP,
                "the view has changed",
                List.of(PlantedBug.edit("election/HealthMonitor", "context.diskPace.isViewChangeCostly()", "false"))),
        LEAVES_OUT_A_SILENT_SERVER(Scenario.MOVE_BETWEEN_PARTITIONS, "is answered", withoutTheLastServer()),
        LEAVES_OUT_A_SERVER_THAT_SEEMS_TO_HAVE_EXITED(
                Scenario.MOVE_PAST_A_FAILED_PROXY, "is answered", withoutTheLastServer()),
        A_LOCK_PASSES_ON_WHILE_ITS_HOLDER_TRUSTS_IT(
                Scenario.MOVE_AFTER_A_PROXY_FAILS, "while its client trusts it", withoutTheLastServer()),
        ALL_CLIENTS_WAIT_FOR_A_SILENT_SERVER(
                Scenario.MOVE_BESIDE_A_SILENT_OBSERVER,
                "cannot reconnect",
                edit(
                        "frontend/session/EarlyAnswers",
                        "List.of(owner)",
                        "waiting.keySet().stream().map(state::sessionOwner).toList()")),
        HANDSHAKE_WAITS_FOR_THE_DISK(
                Scenario.RECONNECTION_ON_SLOW_DISKS,
                "cannot reconnect",
                edit("frontend/session/Sessions", "earlyAnswers.tick();", ""));

        private final ScriptedFault planted;

        Fault(Scenario scenario, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(SharedTroubles.class, scenario, violation, edits);
        }

        private static List<SourceEdit> withoutTheLastServer() {
            return edit(
                    "frontend/session/Renewals",
                    "serverIds.add(owner.serverId())",
                    "serverIds.remove(owner.serverId())");
        }
    }

    /** Every trouble with every second fault. */
    static LongStream numbers() {
        return LongStream.rangeClosed(1, 15);
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void nobodyIsDisconnected(long number) {
        assertDoesNotThrow(() -> SharedTroubles.runRandom(number, null));
    }

    @ParameterizedTest
    @EnumSource
    void eachScenarioPasses(Scenario scenario) {
        LongStream.rangeClosed(1, 2)
                .forEach(seed -> assertDoesNotThrow(() -> SharedTroubles.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}
