package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** ClickHouse Keeper's requests under all kinds of faults. {@code -Dreplica.keeperSeeds=N} sets the number of runs. */
@Tag("slow")
class KeeperSimulationTest {
    private static final long SEEDS = Long.getLong("replica.keeperSeeds", 27);

    /** The text of a source file, what replaces it, and the violation that must follow. */
    enum Fault {
        READS_BELOW_A_REMOVAL_DO_NOT_WAIT(
                Mode.READS_DURING_REMOVALS,
                "replica",
                "view/FreshReads",
                "return writes.touchesSubtrees();",
                "return false;",
                "is still there"),
        MULTI_READ_WAITS_ONLY_FOR_ITS_FIRST_PART(
                Mode.READS_DURING_REMOVALS,
                "state",
                "requests/Reads",
                "while (part.decodePart(in)) {",
                "if (part.decodePart(in)) {",
                "sees a part of"),
        SOLE_VOTER_IGNORES_ITS_OBSERVER(
                Mode.SOLE_VOTER,
                "replica",
                "Incarnation",
                "freshReads.followRequested();",
                "",
                "is still there|is read as of|is not there"),
        REPLAY_IGNORES_REMOVALS(
                Mode.REMOVALS_IN_REPLAY,
                "replica",
                "replay/Replay",
                "mayRemove ? removals",
                "false ? removals",
                "removals pile up"),
        FOLLOWER_IGNORES_REMOVALS(
                Mode.REMOVALS_IN_FEED,
                "replica",
                "checkpoint/Backlog",
                " || removalsMayFillHeap()",
                "",
                "removals pile up");

        private final FaultSearch search;
        private final String violation;

        Fault(Mode mode, String module, String source, String original, String faulty, String violation) {
            Path directory = SourceEdit.sourcesOf(module);
            this.search = new FaultSearch(mode, directory, source, original, faulty);
            this.violation = violation;
        }
    }

    @Test
    void subtreesAreCreatedAndRemovedAtomically() {
        long removals = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .map(number -> removalsOf(SimConfig.FIRST_KEEPER_SEED + number))
                .sum();

        assertTrue(removals > 10 * SEEDS, "only " + removals + " subtrees were removed");
    }

    private static long removalsOf(long seed) {
        Simulation simulation = new Simulation(SimConfig.of(seed, 30 * World.SECOND), null);
        assertDoesNotThrow(simulation::run, "seed " + seed);
        return simulation.subtrees().removals();
    }

    @Test
    void theRemovalsOfAllVotersAndObserversFitAThirdOfOneHeap() {
        Simulation simulation = new Simulation(SimConfig.scripted(1, 3, 1, FsyncPolicy.DURABLE, 0, World.SECOND), null);
        long total = simulation.runScript(() -> IntStream.rangeClosed(1, simulation.servers())
                .mapToLong(id -> simulation.machine(id).replica().requests().removalShareBytes())
                .sum());

        long third = simulation.config().replicaOptions().heapBytes() / 3;
        assertTrue(total <= third && total > third / 2, total + " bytes");
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.search.assertDetected(fault.violation);
    }

    @ParameterizedTest
    @EnumSource
    void aServerThatCatchesUpWritesCheckpointsBetweenRemovals(RemovalBacklog.Route route) {
        RemovalBacklog.run(1, route);
    }
}
