package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.Role;
import org.lockstep.fsync.FsyncPolicy;

/** Short scripts for situations that random runs rarely reach. They rely on the checks that every run makes. */
final class Races {
    private Races() {}

    /** Pipelined reads and writes of few znodes, with one server that is often late. */
    static void contention(long number) {
        contend(12 * number + 4);
    }

    /** These seeds add multis, but leave no memory for reads to queue. */
    static void contentionWithMultis(long number) {
        contend(12 * number);
    }

    private static void contend(long seed) {
        SimConfig config = SimConfig.scriptedWithSeed(seed, 3, 0, FsyncPolicy.DURABLE, 6, 40 * MILLI);
        run(new Simulation(config.withContention(), null), simulation -> pass(simulation, 2 * SECOND));
    }

    /** Many clients read subtrees whose removal takes many time slices. At the observer, nothing else holds them up. */
    static void readsDuringRemovals(long number) {
        long seed = SimConfig.FIRST_KEEPER_SEED + 12 * number;
        SimConfig config = SimConfig.scriptedWithSeed(seed, 3, 1, FsyncPolicy.DURABLE, 12, 10 * SECOND);
        run(new Simulation(config, null), simulation -> {
            Client writer = simulation.clients().get(0);
            pass(simulation, SECOND);
            for (int i = 0; i < 50; i++) {
                Subtree subtree = simulation.subtrees().create(writer, 60);
                pass(simulation, 50 * MILLI);
                simulation.subtrees().removeAll(writer, subtree, SubtreeRequests.NO_LIMIT);
                pass(simulation, 50 * MILLI);
            }
        });
    }

    /** The events that a cache misses can only be replayed from the servers' checkpoints. */
    static void restartWhileACacheIsAway(long number) {
        run(new Simulation(plain(number, 1), null), simulation -> {
            CachingClient cache = new CachingClient(simulation);
            Machine machine = simulation.machine(1);
            cache.calm();
            pass(simulation, SECOND);
            cache.stayAway(2 * SECOND);
            pass(simulation, SECOND);
            machine.stop(machine::start);
            long before = cache.comparisons();
            require(simulation.world().runTo(() -> cache.comparisons() > before, 10 * SECOND), "a cache is not served");
            cache.stayAway(3600 * SECOND);
        });
    }

    /** A voter is alone with its wrong clock for a while, and the third, which could outvote it, is dead. */
    static void clockJumpsBesideADeadVoter(long number) {
        run(new Simulation(plain(number, 3), null), simulation -> {
            pass(simulation, 2 * SECOND);
            simulation.machine(3).kill(false);
            simulation.wallClocks().step(simulation.machine(2), 60 * SECOND);
            simulation.network().isolate(2);
            pass(simulation, 3 * SECOND);
            simulation.network().heal();
            pass(simulation, 4 * SECOND);
            simulation.machine(3).start();
        });
    }

    /** A member times out on its disk in a view change, and reopens its log while that fsync is still running. */
    static void exclusionDuringAnFsync(long number) {
        run(new Simulation(plain(number, 3), null), simulation -> {
            Machine slow = simulation.machine(3);
            slow.replica().requests().setQuiet(() -> false); // keeps fsyncs off the main loop
            pass(simulation, SECOND);
            slow.setFsyncNanos(12 * SECOND);
            pass(simulation, 500 * MILLI);
            slow.setFsyncNanos(0);
            simulation.machine(2).kill(false);
            simulation.machine(1).kill(false);
            simulation.machine(1).start();
            simulation.machine(2).start();
            require(
                    simulation
                            .world()
                            .runTo(() -> slow.replica().status().role() instanceof Role.Excluded, 10 * SECOND),
                    "the member does not time out%n%s",
                    simulation);
            pass(simulation, 12 * SECOND);
        });
    }

    /** An observer follows a new view while its log's disk hangs, and the disk with its state does not. */
    static void viewChangeBesideAHungLog(long number) {
        SimConfig config = SimConfig.scripted(number, 3, 1, FsyncPolicy.DURABLE, 2, 50 * MILLI);
        run(new Simulation(config, null), simulation -> {
            pass(simulation, SECOND);
            simulation.machine(4).overrides.checkpointNanos = MILLI;
            simulation.machine(4).setFsyncNanos(3 * SECOND);
            simulation.machine(3).kill(false);
            pass(simulation, 4 * SECOND);
            simulation.machine(4).setFsyncNanos(0);
            simulation.machine(3).start();
        });
    }

    /** A restart finds pages in the cache whose fsync has failed. Then the power fails. */
    static void powerLossAfterAFailedFsync(long number) {
        Simulation onRealLog = new Simulation(plain(number, 1), null, true);
        Machine machine = onRealLog.machine(1);
        machine.disk().calm();
        run(onRealLog, simulation -> {
            for (int i = 0; i < 6; i++) {
                pass(simulation, 300 * MILLI);
                machine.disk().files.failNextFlush();
                require(simulation.world().runTo(() -> !machine.isUp(), 10 * SECOND), "a failed fsync is ignored");
                machine.start();
                require(
                        simulation.world().runTo(() -> machine.disk().unflushed() == 0, 10 * SECOND),
                        "the recovered slots are never fsynced");
                machine.kill(true);
                machine.start();
                simulation.awaitWhole();
            }
        });
    }

    /** The others demote an isolated member and expire its sessions long before its own failure timeout. */
    static void pingsAtAnIsolatedMember(long number) {
        Predicate<Timeouts> noticesLate = timeouts -> timeouts.failureNanos() > 8 * SECOND
                && timeouts.heartbeatNanos() < 100 * MILLI
                && timeouts.lag().equals(LagOptions.AUTO);
        SimConfig config = SimConfig.withTimeouts(noticesLate, number, 3, 0, FsyncPolicy.DURABLE);
        run(new Simulation(config, null), simulation -> {
            Client client = simulation.addClient();
            client.onlyPing();
            client.moveTo(3);
            simulation.addClient().moveTo(1);
            pass(simulation, 10 * SECOND); // the lag timeout starts long
            simulation.network().isolate(3);
            pass(simulation, 10 * SECOND);
            simulation.network().heal();
        });
    }

    /** The only voter that stays is pinned to standby, and must hand the data to the new ones. */
    static void allMembersLeave(long number) {
        Simulation pinned = LongStream.iterate(100 * number, next -> next + 1)
                .map(next -> SimConfig.FIRST_MEMBERSHIP_SEED + 12 * next)
                .mapToObj(seed -> SimConfig.scriptedWithSeed(seed, 3, 2, FsyncPolicy.DURABLE, 2, SECOND))
                .map(config -> new Simulation(config, null))
                .filter(each -> each.operator().isPinned(3) && each.operator().usesReconfig())
                .findFirst()
                .orElseThrow();
        run(pinned, simulation -> {
            Machine standby = simulation.machine(3);
            require(
                    simulation.world().runTo(() -> standby.replica().status().view() == null, 20 * SECOND),
                    "the pinned server stays in the view");
            simulation.operator().start();
            pass(simulation, 2 * SECOND);
            simulation
                    .operator()
                    .changeTo(IntStream.of(3, 4, 5)
                            .mapToObj(id -> SimConfigFiles.line(id, false))
                            .toList());
        });
    }

    /** Short timeouts, and no standby. */
    private static SimConfig plain(long number, int voters) {
        return SimConfig.scriptedWithSeed(12 * number + 4, voters, 0, FsyncPolicy.DURABLE, 3, 300 * MILLI);
    }

    private static void run(Simulation simulation, Consumer<Simulation> script) {
        simulation.runScript(() -> {
            script.accept(simulation);
            simulation.finish();
            return null;
        });
    }

    private static void pass(Simulation simulation, long nanos) {
        simulation.world().runUntil(simulation.world().now() + nanos);
    }
}
