package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.fsync.FsyncPolicy;

/** Server 3 has a low disk, and has to stand in for server 2. */
@Tag("slow")
class LowStandInTest {
    private static final int VIEW_CHANGES_MAX = 5;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void itHandsOverToARelapsedServerOnlyWhenItsSpaceRunsOut(long seed) {
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(seed, 3, 0, FsyncPolicy.DURABLE), null);
        simulation.runScript(() -> crashRepeatedly(simulation));
    }

    private static Void crashRepeatedly(Simulation simulation) {
        World world = simulation.world();
        Machine low = simulation.machine(3);
        Bystander bystander = new Bystander(simulation, 1, new Bystander.Load(200 * MILLI, 100, 2 * SECOND));
        low.setFreeDisk(FreeDisk.LOW);
        world.runUntil(world.now() + 5 * SECOND);
        long firstViewId = viewId(simulation);

        Illness crashes = new Illness(Illness.Kind.RESTART_LOOP, simulation, simulation.machine(2), 0);
        world.runUntil(world.now() + 62 * SECOND);
        crashes.cure();
        long viewChanges = viewId(simulation) - firstViewId;
        require(viewChanges <= VIEW_CHANGES_MAX, "there were %d view changes", viewChanges);

        low.setFreeDisk(FreeDisk.EXHAUSTED);
        world.runUntil(world.now() + 3 * SECOND);
        require(low.replica().status().view() == null, "an exhausted server stays in the view%n%s", simulation);
        bystander.leave();
        return null;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itSpendsItsReserveFileOnAFailedMemberButNotOnItsOwnLinks(boolean survivorRestarts) {
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(1, 3, 0, FsyncPolicy.DURABLE), null);
        simulation.runScript(() -> cutLinksThenCrash(simulation, survivorRestarts));
    }

    private static Void cutLinksThenCrash(Simulation simulation, boolean survivorRestarts) {
        World world = simulation.world();
        Machine low = simulation.machine(3);
        BooleanSupplier released = low.volume()::hasReleasedReserveFile;
        low.setFreeDisk(FreeDisk.EXHAUSTED);
        Network network = simulation.network();
        for (Runnable step : List.<Runnable>of(() -> network.cut(2, 3), () -> network.isolate(3), network::heal)) {
            world.runUntil(world.now() + 5 * SECOND);
            step.run();
        }
        require(!world.runTo(released, 5 * SECOND), "a broken link has cost the reserve file");

        simulation.machine(2).kill(false);
        if (survivorRestarts) {
            simulation.machine(1).kill(false);
            simulation.machine(1).start();
        }
        require(world.runTo(released, 8 * SECOND), "the reserve file stays unused%n%s", simulation);
        return null;
    }

    private static long viewId(Simulation simulation) {
        return simulation.machine(1).replica().status().applied().viewId();
    }
}
