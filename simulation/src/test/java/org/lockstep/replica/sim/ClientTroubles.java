package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.frontend.SimFrontends.Budgets;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.wire.door.Refusal;

/**
 * Scripts in which clients freeze, die or exhaust a budget. They provoke the checks that every run makes: those of
 * {@link SessionLifetimes} and {@link SimFrontend#checkMemory}.
 */
final class ClientTroubles {
    private static final int SERVERS = 3;
    private static final int SHORT_MILLIS = 4000;
    private static final int LONG_MILLIS = 30_000;

    enum Scenario {
        WATCHERS_FREEZE(ClientTroubles::freezeWatchers),
        A_WATCHER_READS_LATE(ClientTroubles::readLate),
        REQUESTS_PILE_UP(ClientTroubles::pileUpRequests),
        THE_VIEW_CHANGES_BEHIND_A_BACKLOG(ClientTroubles::changeViewBehindBacklog),
        NO_SERVER_HAS_ROOM_FOR_A_RESTORE(ClientTroubles::refuseRestore),
        OTHERS_LEAK_WATCHES(ClientTroubles::leakWatches),
        A_LARGE_SESSION_EXPIRES(ClientTroubles::expireLargeSession),
        CLIENTS_BACK_OFF_IN_AN_OUTAGE(ClientTroubles::backOff),
        DISKS_HANG_AFTER_A_DEATH(run -> run.afterADeath(run::hangDisks)),
        THE_MAJORITY_IS_LOST_AFTER_A_DEATH(run -> run.afterADeath(run::loseMajority)),
        ALL_PAUSE_AFTER_A_DEATH(run -> run.afterADeath(run::pauseAll));

        private final Consumer<ClientTroubles> script;

        Scenario(Consumer<ClientTroubles> script) {
            this.script = script;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final List<Machine> machines;

    private ClientTroubles(long number) {
        long seed = (number % 2 == 0 ? 0 : SimConfig.FIRST_STANDBY_SEED) + 16 * number;
        simulation = new Simulation(SimConfig.scriptedWithSeed(seed, SERVERS, 0, FsyncPolicy.DURABLE, 0, SECOND), null);
        world = simulation.world();
        machines =
                IntStream.rangeClosed(1, SERVERS).mapToObj(simulation::machine).toList();
        machines.forEach(machine -> machine.overrides.budgets = Fleet.SMALL_BUDGETS);
    }

    static void run(Scenario scenario, long number) {
        ClientTroubles run = new ClientTroubles(number);
        if (scenario == Scenario.NO_SERVER_HAS_ROOM_FOR_A_RESTORE) {
            run.simulation.machine(3).overrides.budgets = Budgets.AMPLE;
        } else if (scenario == Scenario.A_LARGE_SESSION_EXPIRES) {
            run.machines.forEach(machine -> machine.overrides.options = ClientTroubles::withTinyHeap);
        }
        run.simulation.runScript(() -> {
            scenario.script.accept(run);
            return null;
        });
    }

    private static ReplicaOptions withTinyHeap(ReplicaOptions usual) {
        return new ReplicaOptions(
                usual.policy(),
                usual.maxUnsyncedBytes(),
                usual.checkpointMillis(),
                usual.checkpointBytes(),
                usual.logKeptBytes(),
                usual.outstandingMax(),
                usual.zxidsPerView(),
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                1 << 16);
    }

    /** Each write queues one tiny event for each frozen client, which is the worst shape for their buffers. */
    private void freezeWatchers() {
        LockHolder reader = new LockHolder(simulation, 1, SHORT_MILLIS).watchEverything();
        List<LockHolder> frozen = IntStream.range(0, 30)
                .mapToObj(i -> new LockHolder(simulation, 1, 10_000).watchEverything())
                .toList();
        await(() -> frozen.stream().allMatch(LockHolder::isWorking), "the watchers do not connect");
        frozen.forEach(client -> client.freeze(world.oneIn(10) ? 200 : 0));
        new Bystander(simulation, 1, new Bystander.Load(10 * MILLI, 1, SECOND));
        frozen.forEach(this::awaitEnd);
        require(simulation.machine(1).frontend().refusals(Refusal.UNREAD_OUTPUT) > 0, "the budget was never reached");
        requireUndisturbed(reader);
    }

    private void readLate() {
        LockHolder late = new LockHolder(simulation, 1, LONG_MILLIS).watchEverything();
        await(late::isWorking, "the watcher does not connect");
        late.pause(3 * SECOND);
        Bystander writer = new Bystander(simulation, 2, new Bystander.Load(10 * MILLI, 1, SECOND));
        pass(2 * SECOND);
        writer.leave();
        pass(1100 * MILLI);
        require(late.events() > writer.takeLatencies().size(), "events are left behind when a client reads again");
    }

    /** The requests that pile up during a pause take more memory than the output budget, which does not cover them. */
    private void pileUpRequests() {
        List<Bystander> writers = IntStream.range(0, 2)
                .mapToObj(i -> new Bystander(simulation, 1, new Bystander.Load(20 * MILLI, 32 << 10, 5 * SECOND)))
                .toList();
        pauseAll();
        writers.forEach(Bystander::takeLatencies);
        pass(3 * SECOND);
        require(writers.stream().noneMatch(writer -> writer.takeLatencies().isEmpty()), "the writes do not resume");
    }

    /** Server 1 applies half as fast as the writes come. Then it is demoted, or another server dies. */
    private void changeViewBehindBacklog() {
        LockHolder holder = new LockHolder(simulation, 1, LONG_MILLIS);
        await(holder::isWorking, "the client does not connect");
        CostlyWatcher watcher = new CostlyWatcher(world, simulation.machine(1), 20 * MILLI);
        Bystander writer = new Bystander(simulation, 2, new Bystander.Load(10 * MILLI, 1, 10 * SECOND));
        pass(3 * SECOND);
        writer.leave();
        if (world.oneIn(2)) {
            simulation.machine(1).standStill(300 * MILLI);
        } else {
            simulation.machine(3).kill(false);
        }
        pass(8 * SECOND);
        long busyMillis = watcher.longestBusyNanos() / MILLI;
        require(busyMillis > 0 && busyMillis < 600, "a backlog blocks the main loop for %d ms", busyMillis);
        await(holder::isWorking, "a living client loses its session");
    }

    /** Only server 3 has the memory for these watches. */
    private void refuseRestore() {
        int count = 2 * Fleet.WATCHES_PER_BUDGET;
        LockHolder holder = new LockHolder(simulation, 3, SHORT_MILLIS).watchUpTo(count);
        await(() -> holder.watches() == count, "the watches are not set");
        new Bystander(simulation, 1, new Bystander.Load(100 * MILLI, 1, SECOND));
        simulation.machine(3).kill(false);
        awaitEnd(holder);
        require(holder.connections() > 2, "the client was not turned away by both servers");
    }

    /** Smaller clients fill every server's budget. The controller must keep what it was granted. */
    private void leakWatches() {
        int count = Fleet.WATCHES_PER_BUDGET / 4;
        LockHolder controller = new LockHolder(simulation, 1, SHORT_MILLIS).watchUpTo(count);
        await(() -> controller.watches() == count, "the watches are not set");
        new Bystander(simulation, 1, new Bystander.Load(100 * MILLI, 1, SECOND));
        for (int i = 0; i < 20 * SERVERS; i++) {
            new LockHolder(simulation, 1 + i % SERVERS, SHORT_MILLIS).watchUpTo(count);
        }
        pass(3 * SHORT_MILLIS * MILLI);
        require(simulation.machine(1).frontend().refusals(Refusal.WATCHES) > 0, "the budget was never reached");
        requireUndisturbed(controller);
    }

    /** The session ends in steps. Its client comes back in the middle of them, and then its server or all crash. */
    private void expireLargeSession() {
        int count = 100;
        LockHolder large = new LockHolder(simulation, 3, SHORT_MILLIS);
        await(large::isWorking, "the client does not connect");
        large.createEphemerals(count - 1);
        await(() -> ephemerals() == count, "the ephemerals are not created");
        large.die();
        await(() -> ephemerals() < count, "the session does not expire");
        large.comeBackAt(2);
        pass(30 * MILLI);
        require(ephemerals() > 0, "the session ends in one step");
        List<Machine> crashing = world.oneIn(2) ? machines : List.of(simulation.machine(3));
        crashing.forEach(machine -> simulation.nemesis().down(machine.serverId(), true));
        await(simulation::isWhole, "the servers do not recover");
        require(large.connections() == 1, "a session is resumed after it has lost ephemerals");
        awaitEnd(large);
        simulation.finish();
        require(ephemerals() == 0, "ephemerals outlive their session");
    }

    private int ephemerals() {
        return simulation.machine(1).state().ephemeralCount();
    }

    /** The majority goes down just before the next pings are due. Living clients return long after the servers. */
    private void backOff() {
        LockHolder dead = new LockHolder(simulation, 1, LONG_MILLIS);
        List<LockHolder> living = IntStream.rangeClosed(1, SERVERS)
                .mapToObj(id -> new LockHolder(simulation, id, LONG_MILLIS))
                .toList();
        await(() -> dead.isWorking() && living.stream().allMatch(LockHolder::isWorking), "the clients do not connect");
        pass(3 * SECOND);
        dead.die();
        living.forEach(LockHolder::leave);
        pass(9 * SECOND);
        machines.subList(1, SERVERS).forEach(machine -> machine.kill(false));
        pass(8 * SECOND);
        machines.subList(1, SERVERS).forEach(Machine::start);
        await(() -> simulation.machine(1).frontend().isServing(), "the servers do not recover");
        pass(24 * SECOND);
        require(!hasSession(dead), "an outage renews the session of a client that had hung up");
        pass(4 * SECOND);
        require(living.stream().allMatch(this::hasSession), "a client that backs off loses its session");
        living.forEach(client -> client.comeBackAt(1));
        await(() -> living.stream().allMatch(LockHolder::isWorking), "a living client cannot return");
    }

    /** Outages begin shortly before a dead client's session is due, and keep coming until it has ended. */
    private void afterADeath(Runnable outage) {
        LockHolder dead = new LockHolder(simulation, 1, LONG_MILLIS);
        LockHolder living = new LockHolder(simulation, 1, LONG_MILLIS);
        await(() -> dead.isWorking() && living.isWorking(), "the clients do not connect");
        dead.die();
        pass(20 * SECOND + world.random().nextLong(8 * SECOND));
        new WriteProbe(simulation);
        for (int outages = 0; hasSession(dead); outages++) {
            require(outages < 10, "a dead client's session outlives its timeout by ten outages");
            outage.run();
            pass(4 * SECOND);
        }
        await(living::isWorking, "a living client loses its session");
    }

    private void hangDisks() {
        machines.forEach(machine -> machine.disk().stick(true));
        pass(4 * SECOND);
        machines.forEach(machine -> machine.disk().stick(false));
    }

    private void loseMajority() {
        machines.subList(1, SERVERS).forEach(machine -> machine.standStill(2 * SECOND));
        pass(2 * SECOND);
    }

    private void pauseAll() {
        machines.forEach(machine -> machine.standStill(SECOND));
        pass(SECOND);
    }

    private static void requireUndisturbed(LockHolder client) {
        require(client.isWorking() && client.connections() == 1, "a client is disconnected for the sake of others");
    }

    private boolean hasSession(LockHolder client) {
        return simulation.machine(1).state().hasSession(client.sessionId());
    }

    private void awaitEnd(LockHolder client) {
        await(() -> !hasSession(client), "a session does not end");
    }

    private void await(BooleanSupplier condition, String violation) {
        require(world.runTo(condition, 20 * SECOND), "%s%n%s", violation, simulation);
    }

    private void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
