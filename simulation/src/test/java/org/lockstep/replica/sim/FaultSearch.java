package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Shows that the simulator detects a fault: some seed must end in the expected violation with the fault compiled in,
 * and pass without it.
 */
record FaultSearch(Mode mode, List<SourceEdit> edits) {
    private static final long RUN_NANOS = 30 * World.SECOND;

    /**
     * @param directory the source directory of the package that holds {@code className}
     * @param original text that occurs once in that class
     * @param faulty its replacement
     */
    FaultSearch(Mode mode, Path directory, String className, String original, String faulty) {
        this(mode, List.of(new SourceEdit(directory.resolve(className + ".java"), original, faulty)));
    }

    /** Where the fault is, and how many seeds a search may try. The real log runs only for its own faults. */
    enum Mode {
        REPLICA(500),
        REAL_LOG(20),
        SEGMENTS(20, SimConfig.FIRST_SEGMENTS_SEED),
        FRONTEND(100),
        MEMBERSHIP(100, SimConfig.FIRST_MEMBERSHIP_SEED),
        LASTING_FAULTS(300),
        STANDBY_POWER_LOSS(20),
        SAFE_RESTARTS(10),
        DEATH_DURING_WARM_UP(3),
        RETURNING_VOTER(3),
        RESTORED_STATS(6),
        SMALL_DISK(3),
        KEEPER(100, SimConfig.FIRST_KEEPER_SEED),
        SOLE_VOTER(10),
        COLD_SOLE_VOTER(10),
        COLD_RESTART(10),
        REMOVALS_IN_REPLAY(3),
        REMOVALS_IN_FEED(3);

        private final long seeds;
        private final long seedOffset;

        Mode(long seeds) {
            this(seeds, 0);
        }

        Mode(long seeds, long seedOffset) {
            this.seeds = seeds;
            this.seedOffset = seedOffset;
        }
    }

    /**
     * @param violation a regular expression that the first line of the violation's message must contain
     * @param firstSeed where the search starts. It wraps around, so an outdated value only costs time.
     */
    void assertDetected(String violation, long firstSeed) throws IOException, ReflectiveOperationException {
        Pattern expected = Pattern.compile(violation);
        ClassLoader withFault = new BrokenReplica(edits);
        for (long i = 0; i < mode.seeds; i++) {
            long seed = mode.seedOffset + (firstSeed - 1 + i) % mode.seeds + 1;
            Optional<String> found = run(withFault, seed);
            found.ifPresent(message ->
                    System.out.println(edits.get(0).file().getFileName() + ", seed " + seed + ": " + message));
            if (found.filter(expected.asPredicate()).isPresent()) {
                ClassLoader control = FaultSearch.class.getClassLoader();
                assertEquals(Optional.empty(), run(control, seed), "seed " + seed + " also fails without the fault");
                return;
            }
        }
        fail("none of " + mode.seeds + " seeds ends in this violation: " + violation);
    }

    /** Calls {@link #violationOf} in the copy of the simulator that {@code loader} defines. */
    private Optional<String> run(ClassLoader loader, long seed) throws ReflectiveOperationException {
        Method method = loader.loadClass(FaultSearch.class.getName())
                .getDeclaredMethod("violationOf", long.class, String.class);
        method.setAccessible(true);
        try {
            return ((Optional<?>) method.invoke(null, seed, mode.name())).map(String.class::cast);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("seed " + seed + " ends in an error, not in a violation", e.getCause());
        }
    }

    private static Optional<String> violationOf(long seed, String modeName) {
        Mode mode = Mode.valueOf(modeName);
        try {
            switch (mode) {
                case LASTING_FAULTS -> new LastingFaults(seed, null).run();
                case STANDBY_POWER_LOSS -> PowerLossBesideStandby.run(seed);
                case SAFE_RESTARTS -> SafeRestarts.run(seed);
                case DEATH_DURING_WARM_UP -> SafeRestarts.runWithDeathDuringWarmUp(seed);
                case RETURNING_VOTER -> ReturningVoter.run(seed);
                case RESTORED_STATS -> RestoredStats.run(seed);
                case SMALL_DISK -> SmallDiskReturn.whileAServerDies(seed);
                case SOLE_VOTER -> SoleVoter.run(seed);
                case COLD_SOLE_VOTER -> SoleVoter.runWithColdCaches(seed);
                case COLD_RESTART -> ColdRestart.run(seed);
                case REMOVALS_IN_REPLAY -> RemovalBacklog.run(seed, RemovalBacklog.Route.REPLAY);
                case REMOVALS_IN_FEED -> RemovalBacklog.run(seed, RemovalBacklog.Route.FEED);
                default -> {
                    boolean realLog = mode == Mode.REAL_LOG || mode == Mode.SEGMENTS;
                    new Simulation(SimConfig.of(seed, RUN_NANOS), null, realLog).run();
                }
            }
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
