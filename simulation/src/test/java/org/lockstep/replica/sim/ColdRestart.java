package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.fsync.FsyncPolicy;

/** Three busy servers are killed, and come back with empty caches. Much shorter than a run with random faults. */
final class ColdRestart {
    private ColdRestart() {}

    static void run(long number) {
        SimConfig config = SimConfig.scripted(number, 3, FsyncPolicy.DURABLE, 4, 30 * MILLI);
        Simulation simulation = new Simulation(config, null).withColdCaches();
        World world = simulation.world();
        simulation.runScript(() -> {
            world.runUntil(world.now() + 2 * SECOND);
            for (int id = 1; id <= 3; id++) {
                simulation.machine(id).kill(false);
            }
            for (int id = 1; id <= 3; id++) {
                simulation.machine(id).start();
            }
            world.runUntil(world.now() + 3 * SECOND);
            simulation.finish();
            return null;
        });
    }
}
