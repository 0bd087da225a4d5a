package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.fsync.FsyncPolicy;

/** One server's state disk serves no reads for a while, but its log works. So it appends slots and applies none. */
@Tag("slow")
class SlowStateDiskTest {
    /** Nobody else times the sessions of a member, and it cannot expire one without applying slots. */
    @Test
    void theSessionOfADeadClientExpiresAlthoughItsServerCannotApply() {
        run(3, 0, simulation -> {
            World world = simulation.world();
            Client holder = idleClientAt(simulation, 3);
            simulation.machine(3).kill(false); // empties its cache
            simulation.machine(3).start();
            holder.moveTo(3);
            assertTrue(world.runTo(() -> simulation.isWhole() && holder.isConnected(), 20 * SECOND));

            simulation.machine(3).hangStateReads(12 * SECOND);
            holder.fallSilent();

            assertTrue(world.runTo(() -> !simulation.machine(1).state().hasSession(holder.sessionId()), 11 * SECOND));
        });
    }

    @Test
    void aSoleVoterKnowsTheSessionThatItsObserverHasGranted() {
        run(1, 1, simulation -> {
            World world = simulation.world();
            simulation.machine(1).hangStateReads(1500 * MILLI);
            world.runUntil(world.now() + 500 * MILLI);
            Client client = idleClientAt(simulation, 2);
            long sessionId = client.sessionId();
            assertFalse(simulation.machine(1).state().hasSession(sessionId), "the voter is not behind");

            client.moveTo(1);

            assertTrue(world.runTo(client::isConnected, 10 * SECOND));
            assertEquals(sessionId, client.sessionId());
        });
    }

    private static Client idleClientAt(Simulation simulation, int serverId) {
        Client client = simulation.addClient();
        client.onlyPing();
        client.moveTo(serverId);
        assertTrue(simulation.world().runTo(client::isConnected, 10 * SECOND));
        return client;
    }

    /** The other clients stay away from the slow server, so that they go on writing. */
    private static void run(int voters, int observers, Consumer<Simulation> script) {
        SimConfig config = SimConfig.scripted(1, voters, observers, FsyncPolicy.DURABLE, 4, 60 * MILLI);
        Simulation simulation = new Simulation(config, null).withColdCaches();
        simulation.runScript(() -> {
            simulation.clients().forEach(client -> client.moveTo(2));
            simulation.world().runUntil(simulation.world().now() + 3 * SECOND);
            script.accept(simulation);
            return null;
        });
    }
}
