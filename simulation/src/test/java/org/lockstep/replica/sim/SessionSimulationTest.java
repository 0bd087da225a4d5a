package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Listeners get only recent events again, and dead sessions expire on time. {@code -Dsession.seeds=N} runs more seeds.
 */
@Tag("slow")
class SessionSimulationTest {
    private static final int SEEDS = 12;
    private static final Path FRONTEND = SourceEdit.sourcesOf("frontend");
    private static final String REPEATED = "an event is repeated";
    private static final String MISSED = "an event is missed";
    private static final String LATE = "dead sessions live too long";

    enum Fault {
        REPLAY_IGNORES_THE_POSITION(
                REPEATED, "ReplayStage", "state.eventPosition(request.connection.sessionId())", "0"),
        PLANNED_STOP_REPORTS_NOTHING(REPEATED, "EventPositions", "if (hasRead && ", "if (false && "),
        A_REPLAY_NEEDS_AS_LONG_AS_LIVE_EVENTS(
                REPEATED, "connection/EventReceipts", "REPLAY_READ_MILLIS = 1000", "REPLAY_READ_MILLIS = 60_000"),
        ACKNOWLEDGED_COUNTS_AS_READ(MISSED, "connection/EventReceipts", "2L * timeoutMillis / 3", "0"),
        NEW_MEMBERS_START_A_FULL_TIMEOUT(LATE, "session/ExpiryRules", "joins && isOrphan", "false"),
        A_LOST_MAJORITY_RESTARTS_THE_TIMERS(LATE, "session/ExpiryRules", "if (timer.heardSinceOutage())", "if (true)");

        private final String violation;
        private final String source;
        private final String original;
        private final String faulty;

        Fault(String violation, String source, String original, String faulty) {
            this.violation = violation;
            this.source = source;
            this.original = original;
            this.faulty = faulty;
        }
    }

    @Test
    void aListenerMissesNothingAndGetsOnlyRecentEventsAgain() {
        assertTrue(sumOverSeeds(EventRepeats::run) > 0, "no event was in doubt");
    }

    @Test
    void deadSessionsExpireOnTimeInRestartLoops() {
        assertTrue(sumOverSeeds(RestartLoops::run) > 4 * SEEDS, "too few restarts");
    }

    private static long sumOverSeeds(LongUnaryOperator run) {
        long sum = 0;
        for (long seed = 1; seed <= Integer.getInteger("session.seeds", SEEDS); seed++) {
            try {
                sum += run.applyAsLong(seed);
            } catch (SimulationFailure failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        return sum;
    }

    /** The message of the violation that the run ends in; empty if it passes. */
    static String violationOf(boolean ofExpiry, long seed) {
        try {
            LongUnaryOperator run = ofExpiry ? RestartLoops::run : EventRepeats::run;
            run.applyAsLong(seed);
            return "";
        } catch (SimulationFailure failure) {
            return failure.getMessage();
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        boolean ofExpiry = fault.violation.equals(LATE);
        Method run = new BrokenReplica(FRONTEND, fault.source, fault.original, fault.faulty)
                .loadClass(SessionSimulationTest.class.getName())
                .getDeclaredMethod("violationOf", boolean.class, long.class);
        run.setAccessible(true);
        for (long seed = 1; seed <= SEEDS; seed++) {
            if (((String) run.invoke(null, ofExpiry, seed)).contains(fault.violation)) {
                assertEquals("", violationOf(ofExpiry, seed), "seed " + seed + " also fails without the fault");
                return;
            }
        }
        fail("no run ends in: " + fault.violation);
    }
}
