package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A joiner loses its state after it has staged a view, and before that view is decided. Its old log still reaches back
 * to the empty state, but what it has staged does not.
 */
final class LostStateOfJoiner {
    enum Scenario {
        DURABLE,
        NO_SYNC
    }

    private LostStateOfJoiner() {}

    static void run(Scenario scenario, long number) {
        FsyncPolicy policy = FsyncPolicy.valueOf(scenario.name());
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, policy), null);
        simulation.runScript(() -> script(simulation));
    }

    private static Void script(Simulation simulation) {
        World world = simulation.world();
        Machine joiner = simulation.machine(3);
        require(WriteProbe.submit(joiner, new byte[0], () -> {}), "the first view does not serve");
        world.runUntil(world.now() + 10 * MILLI); // before any log is trimmed
        joiner.stop(() -> {});
        world.runUntil(world.now() + 3 * SECOND);

        joiner.start();
        LogDiskCopy copy = joiner.disk().copy;
        require(world.runTo(() -> !copy.staged.isEmpty(), 15 * SECOND), "nothing is staged%n%s", simulation);
        require(!copy.from().equals(Position.START), "the staged base would fit an empty state");
        setFsyncOfMajority(simulation, 2 * SECOND); // the decision is late, but server 2 can feed the joiner
        world.runUntil(world.now() + 50 * MILLI);

        simulation.diskLost();
        joiner.kill(false);
        joiner.loseDisk(false);
        joiner.start();
        world.runUntil(world.now() + 2 * SECOND);
        setFsyncOfMajority(simulation, 0);
        world.runUntil(world.now() + 5 * SECOND);
        require(world.runTo(simulation::isWhole, 600 * SECOND), "the joiner does not return%n%s", simulation);
        simulation.finish();
        return null;
    }

    private static void setFsyncOfMajority(Simulation simulation, long nanos) {
        simulation.machine(1).setFsyncNanos(nanos);
        simulation.machine(3).setFsyncNanos(nanos);
    }
}
