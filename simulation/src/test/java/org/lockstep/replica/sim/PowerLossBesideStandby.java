package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;

/** The second note of the loss table: one member loses power while the other is unreachable, and a standby runs. */
final class PowerLossBesideStandby {
    private PowerLossBesideStandby() {}

    static void run(long number) {
        FsyncPolicy policy = number % 2 == 0 ? FsyncPolicy.NO_SYNC : FsyncPolicy.WRITE_BARRIER;
        long withStandby = number;
        while (!Timeouts.of(config(withStandby, policy)).lag().isEnabled()) {
            withStandby += 1000;
        }
        Simulation simulation = new Simulation(config(withStandby, policy), null);
        simulation.runScript(() -> script(simulation));
    }

    private static SimConfig config(long number, FsyncPolicy policy) {
        return SimConfig.scripted(number, 3, policy, 4, 100 * MILLI);
    }

    private static Void script(Simulation simulation) {
        World world = simulation.world();
        Machine powerless = simulation.machine(1 + world.random().nextInt(2));
        Machine frozen = simulation.machine(3 - powerless.serverId());
        simulation.network().setDistance(3, 10 * MILLI);
        require(
                world.runTo(() -> powerless.replica().status().view().members().size() == 2, 60 * SECOND),
                "the distant server stays in the view");
        world.runUntil(world.now() + 2 * SECOND + world.random().nextLong(SECOND));

        require(
                world.runTo(
                        () -> hasUnsynced(
                                powerless,
                                simulation.machine(3).replica().status().applied()),
                        10 * SECOND),
                "the standby is never ahead of the member's fsyncs");
        long appliedByStandby = simulation.machine(3).state().lastZxid();
        frozen.standStill(3600 * SECOND);
        powerless.kill(true);
        powerless.start();
        new WriteProbe(simulation).requireWrites(60 * SECOND, SECOND);

        Long lost = simulation.checker().lostWrites().floorKey(appliedByStandby);
        require(lost == null, "the restart loses write 0x%x, which the standby had applied", lost);
        return null;
    }

    /** Several slots, because some hold no successful write. */
    private static boolean hasUnsynced(Machine member, Position upTo) {
        return member.disk().tail.headMap(upTo, true).size() >= 4;
    }
}
