package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.fsync.FsyncPolicy;

/**
 * One voter and one observer, without faults. The observer may answer a long write while the voter is still applying an
 * earlier one, and the voter's reads must show it all the same.
 */
final class SoleVoter {
    private SoleVoter() {}

    static void run(long number) {
        run(newSimulation(SimConfig.FIRST_KEEPER_SEED + 12 * number)); // requests take several turns
    }

    /** Here the voter is behind because it waits for its disk. */
    static void runWithColdCaches(long number) {
        run(newSimulation(SimConfig.FIRST_KEEPER_SEED + 12 * number + 8).withColdCaches());
    }

    private static Simulation newSimulation(long seed) {
        return new Simulation(SimConfig.scriptedWithSeed(seed, 1, 1, FsyncPolicy.NO_SYNC, 6, 30 * MILLI), null);
    }

    private static void run(Simulation simulation) {
        simulation.runScript(() -> {
            simulation.world().runUntil(3 * SECOND);
            simulation.finish();
            return null;
        });
    }
}
