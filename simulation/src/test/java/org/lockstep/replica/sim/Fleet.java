package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.frontend.SimFrontends.Budgets;

/** Adds clients to a random run that take too many watches, and then die or stop reading. */
final class Fleet {
    static final Budgets SMALL_BUDGETS = new Budgets(256 << 10, 64 << 10);
    /** Roughly how many of a {@link LockHolder}'s watches fit those budgets. */
    static final int WATCHES_PER_BUDGET = 250;

    private final Simulation simulation;
    private final World world;

    private Fleet(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
    }

    /** To be called before any server starts. */
    static void start(Simulation simulation) {
        for (int id = 1; id <= simulation.servers(); id++) {
            simulation.machine(id).overrides.budgets = simulation.world().oneIn(3) ? Budgets.AMPLE : SMALL_BUDGETS;
        }
        new Fleet(simulation).addClients();
    }

    private void addClients() {
        int serverId = 1 + world.random().nextInt(simulation.servers());
        LockHolder client = new LockHolder(simulation, serverId, world.oneIn(2) ? 3000 : 15_000);
        if (world.oneIn(3)) {
            client.watchUpTo(world.random().nextInt(2 * WATCHES_PER_BUDGET));
            world.at(simulation.config().endNanos(), client::die);
        } else {
            client.watchEverything();
            world.after(world.random().nextLong(3 * SECOND), () -> client.freeze(world.oneIn(2) ? 200 : 0));
        }
        if (world.now() < simulation.config().calmNanos()) {
            world.after(world.random().nextLong(800 * MILLI), this::addClients);
        }
    }
}
