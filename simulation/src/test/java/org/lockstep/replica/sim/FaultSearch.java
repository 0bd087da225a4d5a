package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Shows that the simulator detects a fault: one of the runs that CI makes on the unmodified code must end in the
 * expected violation with the fault compiled in.
 */
record FaultSearch(Mode mode, List<SourceEdit> edits) {
    /**
     * @param directory the source directory of the package that holds {@code className}
     * @param original text that occurs once in that class
     * @param faulty its replacement
     */
    FaultSearch(Mode mode, Path directory, String className, String original, String faulty) {
        this(mode, List.of(new SourceEdit(directory.resolve(className + ".java"), original, faulty)));
    }

    /** The runs that a search tries, numbered from 1. */
    enum Mode {
        REPLICA(SimulationTest.SEEDS, number -> ServerFamily.SERVERS.run(number, null)),
        SEGMENTS(SegmentsSimulationTest.SEEDS, number -> ServerFamily.SEGMENTS.run(number, null)),
        EVENT_CACHES(EventReplaySimulationTest.SEEDS, EventCaches::run),
        STANDBY_POWER_LOSS(6, PowerLossBesideStandby::run),
        SAFE_RESTARTS(SafeRestartsTest.SEEDS, SafeRestarts::run),
        DEATH_DURING_WARM_UP(1, SafeRestarts::runWithDeathDuringWarmUp),
        RETURNING_VOTER(1, ReturningVoter::run),
        RESTORED_STATS(6, RestoredStats::run),
        SMALL_DISK(3, SmallDiskReturn::whileAServerDies),
        REMOVALS_IN_REPLAY(1, number -> RemovalBacklog.run(number, RemovalBacklog.Route.REPLAY)),
        REMOVALS_IN_FEED(1, number -> RemovalBacklog.run(number, RemovalBacklog.Route.FEED)),
        SOLE_VOTER(SoleVoter::run),
        COLD_SOLE_VOTER(SoleVoter::runWithColdCaches),
        COLD_RESTART(ColdRestart::run),
        CONTENTION(Races::contention),
        CONTENTION_WITH_MULTIS(Races::contentionWithMultis),
        READS_DURING_REMOVALS(Races::readsDuringRemovals),
        ABSENT_CACHE(Races::restartWhileACacheIsAway),
        CLOCK_JUMPS(Races::clockJumpsBesideADeadVoter),
        EXCLUSION_DURING_AN_FSYNC(Races::exclusionDuringAnFsync),
        HUNG_LOG_AT_AN_OBSERVER(Races::viewChangeBesideAHungLog),
        FAILED_FSYNC(Races::powerLossAfterAFailedFsync),
        ISOLATED_MEMBER(Races::pingsAtAnIsolatedMember),
        ALL_MEMBERS_LEAVE(Races::allMembersLeave),
        LATE_STATE_COPY(LateStateCopy::run),
        STALLED_STATE_COPY(LateStateCopy::runWithStalledSender),
        DISPUTE_ACROSS_RESTARTS(Disputes::acrossRestarts),
        DISPUTE_BESIDE_A_STANDBY(Disputes::besideAStandby),
        DISPUTE_WITH_AN_OBSERVER(Disputes::withAnObserver),
        DAMAGED_MEMBERS(Disputes::betweenDamagedMembers),
        SLOW_DISKS(LastingFaults::deathAmongSlowDisks),
        SLOW_SPARE(LastingFaults::deathBesideASlowSpare),
        HUNG_DISK(LastingFaults::hungDiskBesideASpare),
        BLANK_MAJORITY(LastingFaults::majorityWithABlankDisk);

        final long runs;
        final LongConsumer scenario;
        final boolean hasOwnTest;

        /** @param runs how many the scenario's own test makes */
        Mode(long runs, LongConsumer scenario) {
            this.runs = runs;
            this.scenario = scenario;
            hasOwnTest = true;
        }

        /** A script that {@link ScriptsTest} runs, with three schedules. */
        Mode(LongConsumer script) {
            runs = 3;
            scenario = script;
            hasOwnTest = false;
        }
    }

    /** @param violation a regular expression that the first line of the violation's message must contain */
    void assertDetected(String violation) throws IOException, ReflectiveOperationException {
        Pattern expected = Pattern.compile(violation);
        ClassLoader withFault = new BrokenReplica(edits);
        Throwable lastError = null;
        for (long number = 1; number <= mode.runs; number++) {
            try {
                Optional<String> found = run(withFault, number).filter(expected.asPredicate());
                if (found.isPresent()) {
                    System.out.println(edits.get(0).file().getFileName() + ", run " + number + ": " + found.get());
                    return;
                }
            } catch (InvocationTargetException e) {
                lastError = e.getCause(); // the fault may also crash a server, which does not count
            }
        }
        fail("none of " + mode.runs + " runs of " + mode + " ends in this violation: " + violation, lastError);
    }

    /** Calls {@link #violationOf} in the copy of the simulator that {@code loader} defines. */
    private Optional<String> run(ClassLoader loader, long seed) throws ReflectiveOperationException {
        Method method = loader.loadClass(FaultSearch.class.getName())
                .getDeclaredMethod("violationOf", long.class, String.class);
        method.setAccessible(true);
        return ((Optional<?>) method.invoke(null, seed, mode.name())).map(String.class::cast);
    }

    private static Optional<String> violationOf(long seed, String modeName) {
        try {
            Mode.valueOf(modeName).scenario.accept(seed);
            return Optional.empty();
        } catch (SimulationFailure failure) {
            // The simulator also wraps whatever a server throws, linkage errors included. Only its own checks count.
            Throwable root = failure;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            if (!(root instanceof SimulationFailure)) {
                throw failure;
            }
            return root.getMessage().lines().findFirst();
        }
    }
}
