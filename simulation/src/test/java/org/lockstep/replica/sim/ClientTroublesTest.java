package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.ClientTroubles.Scenario;

/** A client's trouble stays its own. {@code -Dsession.seeds=N} runs more seeds. */
@Tag("slow")
class ClientTroublesTest {
    private static final long SEEDS = Long.getLong("session.seeds", 3);
    private static final String OUTLIVES = "outlives its timeout";

    enum Fault {
        OUTPUT_IS_CHARGED_BY_CONTENT(
                Scenario.WATCHERS_FREEZE,
                "the buffers of server 1 take",
                Stream.of(
                                edit(
                                        "wire/door/ConnectionOutput",
                                        "INITIAL_EVENT_BYTES = 128",
                                        "INITIAL_EVENT_BYTES = 2048"),
                                edit(
                                        "wire/door/BufferSizes",
                                        "OVERHEAD_BYTES + buffer.writerIndex() + buffer.maxFastWritableBytes()",
                                        "buffer.readableBytes()"))
                        .flatMap(List::stream)
                        .toList()),
        A_DRAINED_SOCKET_IS_NOT_FLUSHED(
                Scenario.A_WATCHER_READS_LATE,
                "events are left behind",
                edit("wire/door/ConnectionOutput", "written.isSuccess()", "false")),
        A_NEW_VIEW_APPLIES_THE_WHOLE_BACKLOG(
                Scenario.THE_VIEW_CHANGES_BEHIND_A_BACKLOG,
                "blocks the main loop",
                edit("replica/Incarnation", "mustNotRest() && !overtimeSpent", "mustNotRest()")),
        EVERY_HANDSHAKE_RENEWS(
                Scenario.NO_SERVER_HAS_ROOM_FOR_A_RESTORE,
                OUTLIVES,
                edit("frontend/session/Handshakes", "sessions.refused().isOverdue(sessionId)", "false")),
        AN_ENDING_SESSION_CAN_BE_RESUMED(
                Scenario.A_LARGE_SESSION_EXPIRES,
                "resumed after it has lost ephemerals",
                edit(
                        "state/sessions/Session",
                        "boolean isEnding() {",
                        "boolean isEnding() { if (true) { return false; }")),
        AN_OUTAGE_RENEWS_NO_SESSION(
                Scenario.CLIENTS_BACK_OFF_IN_AN_OUTAGE,
                "backs off loses its session",
                edit("frontend/session/ExpiryRules", "return isOnSchedule ?", "return false ?")),
        AN_OUTAGE_RENEWS_EVERY_SESSION(
                Scenario.CLIENTS_BACK_OFF_IN_AN_OUTAGE,
                "a client that had hung up",
                edit("frontend/session/ExpiryRules", "return isOnSchedule ?", "return true ?")),
        AN_OUTAGE_RESTARTS_THE_TIMEOUT(
                Scenario.DISKS_HANG_AFTER_A_DEATH,
                OUTLIVES,
                edit("frontend/session/ExpiryRules", "Math.min(timeoutMillis, reconnectMillis)", "timeoutMillis"));

        private final ScriptedFault planted;

        Fault(Scenario scenario, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(ClientTroubles.class, scenario, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void budgetsHoldAndUnservedSessionsEnd(Scenario scenario) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> ClientTroubles.run(scenario, seed), "seed " + seed));
    }

    @Test
    void theSameHoldsAmidRandomFaults() {
        LongStream.rangeClosed(1, 4 * SEEDS)
                .mapToObj(number -> SimConfig.of(SimConfig.FIRST_FLEET_SEED + number, 30 * World.SECOND))
                .forEach(config -> assertDoesNotThrow(new Simulation(config, null)::run, "seed " + config.seed()));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}
