package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.SessionOutages.Scenario;

/** Runs the {@link SessionOutages}. {@code -Dsession.seeds=N} runs more seeds. */
@Tag("slow")
class SessionOutagesTest {
    private static final int SEEDS = 6;
    private static final String PAUSES = "frontend/session/ServerPauses";
    private static final String STALL = "replica/view/WriteStall";
    private static final String LOST = "has lost its session";
    private static final String IN_THE_WAY = "the old znode is in the way";

    /** A scenario, the violation that it must end in, and an expression in a source file that is made false. */
    enum Fault {
        STALLED_SERVERS_LEAVE_THE_BALANCER(
                Scenario.DISKS_HANG, LOST, STALL, "otherVoters().noneMatch(this::isHealthy)"),
        TIME_RUNS_IN_A_STALL(
                Scenario.DISKS_HANG_AND_NOBODY_IS_READY, LOST, "frontend/session/TimerStops", "outages.isStalled()"),
        A_DISK_WAIT_COUNTS(Scenario.DISK_BLOCKS_THE_MAIN_LOOP, LOST, STALL, "lastTroubleAt() >= sinceNanos"),
        OTHER_SERVERS_ARE_NOT_ASKED(
                Scenario.A_MAJORITY_PAUSES, LOST, STALL, "!otherVoters().allMatch(this::isHealthy)"),
        A_PAUSE_NEVER_COUNTS(
                Scenario.CLIENTS_DIE_BEFORE_A_SHORT_PAUSE, "live too long", PAUSES, "pause.finishReading(now)"),
        AN_OLD_PING_REVIVES_A_SESSION(
                Scenario.ALL_PAUSE,
                IN_THE_WAY,
                "frontend/session/ExpiryRules",
                "pause.minMillis() >= timer.timeoutMillis()"),
        NEW_SESSIONS_DO_NOT_WAIT(
                Scenario.ALL_PAUSE,
                IN_THE_WAY,
                "frontend/session/Sessions",
                "pauses.holdsNewSession(options.get().negotiate(requestedTimeoutMillis))"),
        COLD_TABLES_GO_UNNOTICED(
                Scenario.TABLES_ARE_COLD, "a cold server is ready", STALL, "cold && view.role().servesClients()");

        private final Scenario scenario;
        private final String violation;
        private final String source;
        private final String expression;

        Fault(Scenario scenario, String violation, String source, String expression) {
            this.scenario = scenario;
            this.violation = violation;
            this.source = source;
            this.expression = expression;
        }
    }

    @ParameterizedTest
    @EnumSource
    void sessionsEndAsOnZooKeeper(Scenario scenario) {
        for (long seed = 1; seed <= Integer.getInteger("session.seeds", SEEDS); seed++) {
            assertEquals("", violationOf(scenario.name(), seed), "seed " + seed);
        }
    }

    /** The message of the violation that the run ends in; empty if it passes. */
    static String violationOf(String scenario, long seed) {
        try {
            SessionOutages.run(Scenario.valueOf(scenario), seed);
            return "";
        } catch (SimulationFailure failure) {
            return failure.getMessage();
        }
    }

    /** The test above runs the same seeds without the fault. */
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        String[] source = fault.source.split("/", 2);
        Method run = new BrokenReplica(SourceEdit.sourcesOf(source[0]), source[1], fault.expression, "false")
                .loadClass(SessionOutagesTest.class.getName())
                .getDeclaredMethod("violationOf", String.class, long.class);
        run.setAccessible(true);
        for (long seed = 1; seed <= SEEDS; seed++) {
            if (((String) run.invoke(null, fault.scenario.name(), seed)).contains(fault.violation)) {
                return;
            }
        }
        fail("no run ends in: " + fault.violation);
    }
}
