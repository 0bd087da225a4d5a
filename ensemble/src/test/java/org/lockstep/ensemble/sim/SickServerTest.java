package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.ensemble.sim.SickServerRun.Illness;
import org.lockstep.fsync.FsyncPolicy;

/** One sick server costs the others a few short pauses, however long it is sick. {@code -Dsim.sickSeeds} adds seeds. */
@Tag("slow")
class SickServerTest {
    private static final long SEEDS = Long.getLong("sim.sickSeeds", 2);
    private static final long DEAF_SEEDS = 6;

    @ParameterizedTest
    @EnumSource
    void theOthersHardlyNotice(Illness illness) {
        assertAll(LongStream.rangeClosed(1 + illness.ordinal(), SEEDS + illness.ordinal())
                .mapToObj(seed ->
                        () -> assertDoesNotThrow(() -> new SickServerRun(seed, illness).run(), "seed " + seed)));
    }

    @Tag("planted")
    @ParameterizedTest
    @CsvSource({
        "DELAYS_NOT_ADDED_UP, PACKET_LOSS, were slow",
        "RELAPSE_RETURNS_SOON, RARE_PAUSES, view changes",
        "CRASH_CLEARS_RECORD, CRASH_LOOP, view changes",
        "RELAPSED_SPARE_REFUSED, RARE_PAUSES, no write was acknowledged",
        "LOW_DISK_STAYS_MEMBER, LOW_DISK, is still a member"
    })
    void theSimulatorFinds(PlantedBug bug, Illness illness, String violation) {
        PlantedCore.with(bug)
                .assertFinds(violation, SEEDS, seed -> new SickServerRun(seed + illness.ordinal(), illness).run());
    }

    private static final SimConfig BUSY =
            SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE).withStandby();

    private static void restart(Outage outage, int serverId, boolean planned) {
        SimNode node = outage.node(serverId);
        if (planned) {
            node.input(node.process(), core -> core.leave());
            outage.runFor(100 * MILLI);
        }
        node.kill(false);
        outage.runFor(500 * MILLI);
        node.start();
        outage.runFor(700 * MILLI);
    }

    private static Outage withRelapsedServer3() {
        Outage outage = new Outage(BUSY);
        restart(outage, 3, false);
        assertEquals(List.of(1, 2, 3), outage.members(), "after the first crash");
        restart(outage, 3, false);
        assertEquals(Map.of(3, StandbyReason.RELAPSED), outage.node(1).standbys());
        return outage;
    }

    @Test
    void aPlannedRestartClearsTheRecord() {
        Outage outage = withRelapsedServer3();

        restart(outage, 3, true);

        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void rollingRestartsStayQuick() {
        Outage outage = withRelapsedServer3();

        for (int i = 0; i < 9; i++) {
            restart(outage, 1 + i % 3, true);
            assertEquals(List.of(1, 2, 3), outage.members());
        }
    }

    @Test
    void aPauseAfterACrashIsNoRelapse() {
        Outage outage = new Outage(BUSY);
        restart(outage, 3, false);

        outage.node(3).pause(150 * MILLI);
        outage.runFor(2 * SECOND);

        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aLongTimeAsAMemberCancelsACrash() {
        Outage outage = new Outage(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        restart(outage, 3, false);
        outage.runFor(64 * SimConfig.FAILURE_TIMEOUT_NANOS);

        restart(outage, 3, false);

        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aRelapsedServerThatHasRecoveredReplacesAMemberThatLosesPackets() {
        Outage outage = withRelapsedServer3();

        long deadline = outage.simulation.now() + 40 * SimConfig.FAILURE_TIMEOUT_NANOS;
        outage.sickness.spoilLinks(1, LinkQuality.LOSSY, Long.MAX_VALUE);
        outage.runUntil(() -> outage.members().equals(List.of(2, 3)));
        assertTrue(outage.simulation.now() < deadline, "the standby has waited out its whole penalty");
    }

    @Test
    void aServerThatHardlyRunsDoesNotReturn() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.sickness.stutter(3, 90 * MILLI, 10 * MILLI, Long.MAX_VALUE);
        outage.runFor(15 * SECOND);
        assertEquals(2, outage.views());
    }

    /** The members' complaints arrive only after it has woken up. */
    @ParameterizedTest
    @CsvSource({"760", "820", "880"})
    void aStandbyCannotSleepThroughItsPenalty(long sleepsAtMillis) {
        Outage outage = new Outage(BUSY);
        outage.node(3).pause(150 * MILLI);
        outage.runFor(sleepsAtMillis * MILLI);
        assertEquals(List.of(1, 2), outage.members());
        outage.sickness.moveAway(3, 200 * MILLI, outage.simulation.now() + 200 * MILLI);
        outage.node(3).pause(220 * MILLI);
        outage.runFor(700 * MILLI);
        assertEquals(2, outage.views());
        outage.runUntil(() -> outage.members().size() == 3);
    }

    @Test
    void aFlappingServerAlsoStaysOutWithoutALagTimeout() {
        SimConfig config = SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE);
        Outage outage = new Outage(config.withLoad(new SimConfig.Load(100 * MILLI, 1, 50, 4)));
        outage.sickness.flap(3, SECOND, 2 * SECOND, Long.MAX_VALUE);
        outage.runFor(60 * SECOND);
        assertTrue(outage.views() <= 8, outage.views() + " views");
    }

    @Test
    void aServerWhoseConnectionsBreakStaysOutToo() {
        breakConnections();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAServerThatMissesItsBrokenLinks() {
        PlantedCore.with(PlantedBug.LINKS_WATCHED_ONLY_WHEN_NEAR)
                .assertFinds("views", SickServerTest::breakConnections);
    }

    /** The server stops following at once, before it has missed any answer. No member keeps it out. */
    private static void breakConnections() {
        SimConfig config = SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE);
        Outage outage = new Outage(config.withLoad(new SimConfig.Load(100 * MILLI, 1, 50, 4)));
        for (int round = 0; round < 20; round++) {
            outage.sickness.flap(3, SECOND, 0, outage.simulation.now() + SECOND);
            List.of(1, 2).forEach(id -> outage.simulation.network().breakLink(3, id));
            outage.runFor(3 * SECOND);
        }
        if (outage.views() > 6) {
            throw new SimulationFailure("there were " + outage.views() + " views");
        }
    }

    @Test
    void oneEndOfALossyLinkLeaves() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.simulation.clients().spread(List.of(1));
        outage.simulation.network().setQuality(1, 3, LinkQuality.LOSSY);
        outage.simulation.network().setQuality(3, 1, LinkQuality.LOSSY);
        outage.runUntil(() -> outage.members().size() == 2);
        assertTrue(outage.members().contains(2), outage.members().toString());
    }

    @Test
    void aRelapsedServerReplacesAMemberWithALowDisk() {
        Outage outage = withRelapsedServer3();

        outage.node(1).setLowDisk(true, false);
        outage.runFor(SECOND);

        assertEquals(List.of(2, 3), outage.members());
    }

    @Test
    void rarePausesDoNotKeepARelapsedServerOutForEver() {
        Outage outage = withRelapsedServer3();
        outage.simulation.clients().fallSilent();

        new Sickness(outage.simulation, BUSY).stutter(3, 100 * MILLI, 20 * SECOND, Long.MAX_VALUE);
        outage.runFor(520 * SimConfig.FAILURE_TIMEOUT_NANOS);

        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aStandbyWithALowDiskReplacesAFrozenMemberButNotOneThatPauses() {
        Outage outage = new Outage(BUSY);
        outage.node(3).setLowDisk(true, false);
        outage.runFor(SECOND);
        long views = outage.simulation.checker().views();

        outage.node(2).pause(250 * MILLI);
        outage.runFor(SECOND);
        assertEquals(views, outage.simulation.checker().views());

        outage.node(2).freeze();
        outage.requireWrites(2 * SimConfig.FAILURE_TIMEOUT_NANOS, 2 * SECOND);
    }

    @Test
    void aServerThatDropsLargePacketsLeavesEvenIfTheLagTimeoutIsLong() {
        LongStream.rangeClosed(1, DEAF_SEEDS).forEach(SickServerTest::dropLargePacketsAtTheStart);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsADeafServerThatExpelsAHealthyOne() {
        PlantedCore.with(PlantedBug.DEAF_MEMBER_TOLERATED)
                .assertFinds("the members are", DEAF_SEEDS, SickServerTest::dropLargePacketsAtTheStart);
    }

    /** Server 1 has the lowest rank, so it would stay if its link counted as broken. */
    private static void dropLargePacketsAtTheStart(long seed) {
        SimConfig config = Outage.config(seed, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        Simulation simulation = new Simulation(config, null);
        simulation.settings().setFailureTimeout(SECOND);
        simulation.begin();
        simulation.runUntil(SECOND);
        simulation.clients().spread(seed % 2 == 0 ? List.of(2) : List.of(2, 3));
        long views = simulation.checker().views();

        new Sickness(simulation, config).spoilLinks(1, LinkQuality.DROPS_LARGE, Long.MAX_VALUE);
        simulation.runUntil(10 * SECOND);

        ViewRecord view = simulation.checker().lastDecided();
        if (view.memberOn(1) != null || simulation.checker().views() != views + 1) {
            throw new SimulationFailure("the members are " + view.members() + " in view " + view.viewId());
        }
    }

    @Test
    void failedAdmissionsBecomeRareAlthoughTheJoinerRestarts() {
        crashInEveryAdmission();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsRestartsThatClearFailedAdmissions() {
        PlantedCore.with(PlantedBug.RESTART_CLEARS_FAILED_JOINS)
                .assertFinds("admissions failed", SickServerTest::crashInEveryAdmission);
    }

    /** The joiner has a new disk, so it cannot be kept on standby. */
    private static void crashInEveryAdmission() {
        Outage outage = new Outage(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        SimNode joiner = outage.node(3);
        joiner.wipe();
        joiner.setFsyncNanos(5 * MILLI);
        int failures = 0;
        for (long end = outage.simulation.now() + 30 * SECOND; outage.simulation.now() < end; failures++) {
            outage.runFor(SECOND);
            joiner.start();
            outage.runUntil(joiner::isStaging);
            joiner.kill(false);
        }
        if (failures > 14) {
            throw new SimulationFailure(failures + " admissions failed");
        }
        joiner.start();
        outage.runUntil(() -> outage.members().size() == 3);
    }

    @Test
    void aMemberWithALowDiskHandsOverOnlyToAStandbyThatHasSpace() {
        Outage outage = new Outage(BUSY);
        outage.standBy(3);
        long views = outage.simulation.checker().views();

        outage.node(1).setLowDisk(true, false);
        outage.runFor(2 * SECOND);
        outage.node(2).setLowDisk(true, false);
        outage.runFor(5 * SECOND);

        assertEquals(List.of(2, 3), outage.members());
        assertEquals(views + 1, outage.simulation.checker().views());
    }

    @Test
    void serversThatFreezeInTurnDoNotRaiseTheTimeout() {
        freezeInTurn();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsFreezesThatCountAsHiccups() {
        PlantedCore.with(PlantedBug.FREEZES_ARE_HICCUPS)
                .assertFinds("no write was acknowledged", SickServerTest::freezeInTurn);
    }

    private static void freezeInTurn() {
        Outage outage = new Outage(BUSY.withLoad(new SimConfig.Load(30 * MILLI, 1, 50, 1)));

        for (int i = 0; i < 14; i++) {
            int frozen = 2 + i % 2;
            outage.node(frozen).pause(SECOND);
            outage.requireWrites(150 * MILLI, 2 * SECOND);
            restart(outage, frozen, true); // so that it does not stay out
            outage.runFor(SECOND);
        }
    }
}
