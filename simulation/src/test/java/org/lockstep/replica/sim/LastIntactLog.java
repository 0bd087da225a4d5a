package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;

/**
 * Under a non-durable policy, one of two members restarts and follows the other, whose disk is then lost. Only the
 * restarted member has written, so its log has no slot of the lower rank. That log must still count as intact.
 */
final class LastIntactLog {
    enum Scenario {
        KILL,
        POWER_LOSS
    }

    private final Simulation simulation;
    private final World world;

    private LastIntactLog(long number) {
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.WRITE_BARRIER), null);
        world = simulation.world();
    }

    static void run(Scenario scenario, long number) {
        LastIntactLog run = new LastIntactLog(number);
        run.simulation.runScript(() -> run.script(scenario));
    }

    private Void script(Scenario scenario) {
        simulation.machine(3).kill(false);
        world.runUntil(world.now() + 3 * SECOND);
        ViewRecord view = simulation.machine(1).replica().status().view();
        Machine lost = simulation.machine(view.members().get(0).serverId());
        Machine last = simulation.machine(view.members().get(1).serverId());
        for (int i = 0; i < 3; i++) {
            require(WriteProbe.submit(last, new byte[0], () -> {}), "the view of two does not serve");
            world.runUntil(world.now() + 10 * MILLI);
        }
        Position written = last.replica().status().applied();

        lost.setFsyncNanos(5 * SECOND); // so that the next view does not begin
        last.kill(false);
        last.start();
        require(
                world.runTo(() -> Positions.ofMark(last.stored().mark()).compareTo(written) >= 0, 15 * SECOND),
                "the restarted member does not follow%n%s",
                simulation);

        simulation.diskLost();
        lost.kill(false);
        lost.loseDisk(true);
        lost.setFsyncNanos(0);
        last.kill(false);
        last.start();
        if (scenario == Scenario.POWER_LOSS) {
            world.runUntil(world.now() + SECOND);
            last.kill(true);
            last.start();
        }
        lost.start();
        simulation.machine(3).start();
        require(world.runTo(simulation::isWhole, 60 * SECOND), "no view forms%n%s", simulation);
        simulation.finish();
        return null;
    }
}
