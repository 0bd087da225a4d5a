package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** The steps of a script. They stop at an exact event of the protocol, so the seed only varies delays and requests. */
final class ScriptedRun {
    private static final long WAIT_NANOS = 15 * SECOND;

    final Simulation simulation;
    private final SimConfig config;

    /** Returns once the first view has served for a moment. */
    ScriptedRun(long seed, int voters, int observers, FsyncPolicy policy, PlantedBug bug) {
        int barrierEvery = policy == FsyncPolicy.WRITE_BARRIER ? 2 : Integer.MAX_VALUE;
        config = SimConfig.sound(seed, voters, observers, policy)
                .withBug(bug)
                .withLoad(new SimConfig.Load(20 * MILLI, 1, barrierEvery, 8));
        simulation = new Simulation(config);
        simulation.settings().follow(LevelPlan.NEWEST);
        simulation.clients().stay();
        simulation.begin();
        awaitRecovery();
    }

    SimNode node(int serverId) {
        return simulation.node(serverId);
    }

    void runMillis(long millis) {
        simulation.runUntil(simulation.now() + millis * MILLI);
    }

    void await(String expected, BooleanSupplier condition) {
        if (!simulation.runUntil(simulation.now() + WAIT_NANOS, condition)) {
            throw new SimulationFailure("no " + expected + "\n" + simulation.states());
        }
    }

    /** Returns the next server that sends such a message, while that is still in flight. */
    int awaitSent(Class<? extends Message> type) {
        int[] sender = {0};
        simulation.network().watch((message, from) -> sender[0] = type.isInstance(message) ? from : sender[0]);
        await(type.getSimpleName(), () -> sender[0] != 0);
        return sender[0];
    }

    /** Runs until exactly these servers have served in one view for a moment. */
    void awaitView(int... serverIds) {
        await(
                "view of the expected servers",
                () -> IntStream.of(serverIds)
                        .mapToObj(id -> node(id).view())
                        .allMatch(view -> view != null && view.members().size() == serverIds.length));
        runMillis(200);
    }

    /** Ends all faults. Every server must then serve again. */
    void awaitRecovery() {
        simulation.network().heal();
        start(IntStream.rangeClosed(1, config.servers()).toArray());
        await("view of all after the faults have ended", simulation::hasOneView);
        runMillis(200);
    }

    void start(int... serverIds) {
        IntStream.of(serverIds).forEach(id -> node(id).start());
    }

    void kill(int... serverIds) {
        IntStream.of(serverIds).forEach(id -> node(id).kill(false));
    }

    void powerOff(int... serverIds) {
        IntStream.of(serverIds).forEach(id -> node(id).kill(true));
    }

    /** Messages in flight are lost too. */
    void disconnect(int serverId, int... others) {
        for (int other : others) {
            if (other != serverId) {
                simulation.network().cut(serverId, other);
                simulation.network().cut(other, serverId);
                simulation.network().breakLink(serverId, other);
            }
        }
    }
}
