package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.sim.SimConfig.Fault;
import org.lockstep.state.Turn;
import org.lockstep.state.journal.BackwardScan;
import org.lockstep.state.journal.Journal;

/** Runs {@link CachingClient}s beside the usual clients, while servers crash, restart and copy each other's state. */
final class EventCaches {
    private static final long RUN_NANOS = 18 * World.SECOND;
    private static final long RECOVERY_NANOS = 40 * World.SECOND;
    private static final int CACHES = 3;
    private static final List<Fault> FAULTS = List.of(
            Fault.KILL_ONE,
            Fault.POWER_ONE,
            Fault.POWER_ALL,
            Fault.STOP_ONE,
            Fault.CUT,
            Fault.LOSE_STATE,
            Fault.LOSE_STATE,
            Fault.CLIENT_GONE);

    /** How often the run did what it is for. */
    record Result(long resumptions, long stateTransfers) {}

    private EventCaches() {}

    static Result run(long number) {
        // These remainders give runs with and without clients that close their sessions.
        long seed = 16 * number + 2 * (number % 2);
        int observers = number % 4 == 0 ? 1 : 0;
        SimConfig config = new SimConfig(
                seed,
                3,
                observers,
                FsyncPolicy.DURABLE,
                FAULTS,
                1500 * World.MILLI,
                150,
                0,
                2 * World.MILLI,
                World.MILLI / 2,
                200 * World.MILLI,
                3,
                2,
                4000,
                ReplicaOptions.ZXIDS_PER_VIEW,
                1,
                16,
                3,
                SimConfig.Lasting.NOTHING,
                RUN_NANOS);
        Simulation simulation = new Simulation(config, null);
        return simulation.runScript(() -> script(simulation));
    }

    private static Result script(Simulation simulation) {
        World world = simulation.world();
        List<CachingClient> caches = Stream.generate(() -> new CachingClient(simulation))
                .limit(CACHES)
                .toList();
        simulation.nemesis().start();
        world.runUntil(RUN_NANOS);
        simulation.awaitWhole();
        caches.forEach(CachingClient::calm);
        for (CachingClient cache : caches) {
            long before = cache.comparisons();
            require(world.runTo(() -> cache.comparisons() > before, RECOVERY_NANOS), "a cache is not served");
        }
        require(world.runTo(() -> areAtOneZxid(simulation), RECOVERY_NANOS), "the servers never agree on a zxid");
        long transfers = 0;
        for (int id = 1; id <= simulation.servers(); id++) {
            require(
                    contents(simulation.machine(id)).equals(contents(simulation.machine(1))),
                    "the journals of servers 1 and %d differ",
                    id);
            transfers += simulation.machine(id).copies();
        }
        return new Result(caches.stream().mapToLong(CachingClient::resumptions).sum(), transfers);
    }

    private static boolean areAtOneZxid(Simulation simulation) {
        for (int id = 1; id <= simulation.servers(); id++) {
            Machine machine = simulation.machine(id);
            if (machine.state().isHalfApplied()
                    || machine.state().lastZxid()
                            != simulation.machine(1).state().lastZxid()) {
                return false;
            }
        }
        return true;
    }

    private static List<Object> contents(Machine machine) {
        Journal journal = machine.state().journal();
        List<Object> contents = new ArrayList<>(List.of(journal.completeAfterZxid(), journal.bytes()));
        new BackwardScan(journal, "/", Long.MAX_VALUE).advance(Turn.ENDLESS, contents::add);
        return contents;
    }
}
