package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MemoryShare;

/**
 * A server with a tiny heap misses many recursive removals, which take only a few bytes of the log, and then gets them
 * all at once. It must write checkpoints between them.
 */
final class RemovalBacklog {
    private static final int SUBTREES = 12;
    private static final int LEAVES = 30;
    private static final long PATIENCE_NANOS = 40 * SECOND;

    /** How the server gets the removals. */
    enum Route {
        /** No view is left. It copies the log for the next one, and replays that. */
        REPLAY,
        /** The others have a view, and a member sends it the slots. */
        FEED
    }

    private final Simulation simulation;
    private final World world;
    private final Route route;
    private final Machine absent;

    private RemovalBacklog(long number, Route route) {
        // These remainders give a tiny heap and a disk with room.
        long seed = SimConfig.FIRST_KEEPER_SEED + 12 * number + 5;
        simulation = new Simulation(SimConfig.scriptedWithSeed(seed, 3, 0, FsyncPolicy.DURABLE, 0, SECOND), null);
        world = simulation.world();
        this.route = route;
        absent = simulation.machine(3);
    }

    static void run(long number, Route route) {
        RemovalBacklog run = new RemovalBacklog(number, route);
        run.simulation.runScript(run::script);
    }

    private Void script() {
        Client client = simulation.addClient();
        client.onlyPing();
        List<Subtree> subtrees = createSubtrees(client);
        world.runUntil(world.now() + 5 * SECOND); // until they are in a checkpoint

        absent.kill(false);
        world.runUntil(world.now() + 5 * SECOND);
        for (Subtree subtree : subtrees) {
            require(world.runTo(client::isConnected, PATIENCE_NANOS), "the client is not served%n%s", simulation);
            simulation.subtrees().removeAll(client, subtree, SubtreeRequests.NO_LIMIT);
            require(world.runTo(subtree::isKnownGone, PATIENCE_NANOS), "a removal is not answered%n%s", simulation);
        }

        if (route == Route.REPLAY) {
            simulation.machine(2).kill(false);
            simulation.machine(1).kill(false);
            simulation.machine(1).start();
        }
        absent.start();
        String last = subtrees.get(SUBTREES - 1).top;
        require(world.runTo(() -> hasRemoved(last), PATIENCE_NANOS), "the server does not catch up%n%s", simulation);
        require(absent.copies() == 0, "the server has copied a state instead of applying the removals");
        return null;
    }

    private List<Subtree> createSubtrees(Client client) {
        List<Subtree> subtrees = new ArrayList<>();
        for (int i = 0; i < SUBTREES; i++) {
            require(world.runTo(client::isConnected, PATIENCE_NANOS), "the client is not served%n%s", simulation);
            Subtree subtree = simulation.subtrees().create(client, LEAVES);
            require(world.runTo(subtree::isKnownPresent, PATIENCE_NANOS), "a multi is not answered%n%s", simulation);
            subtrees.add(subtree);
        }
        return subtrees;
    }

    /** Also checks that the changes exceed their share of the heap by no more than one removal. */
    private boolean hasRemoved(String path) {
        StateMachine state = absent.state();
        long share =
                MemoryShare.CHANGES.ofHeap(simulation.config().replicaOptions().heapBytes());
        long removalBytes = 2L * LEAVES * StateMachine.MIN_CHANGE_BYTES;
        require(
                state.changedBytes() <= share + removalBytes,
                "removals pile up on the heap: %d bytes",
                state.changedBytes());
        return !state.isHalfApplied() && !Checker.exists(state, path);
    }
}
