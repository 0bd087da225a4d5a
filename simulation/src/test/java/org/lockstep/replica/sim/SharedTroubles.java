package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.sim.SteadyClient.Work;
import org.lockstep.wire.ErrorCode;

/**
 * Troubles that all servers share, alone or with a second fault on top. They stay within ZooKeeper's limits, so no
 * session may expire, and no running server may lose a client. Only a request that waits for slow disks or a long
 * request may outlast its client's patience, because pings wait behind it.
 */
final class SharedTroubles {
    private static final long TROUBLE_NANOS = 30 * SECOND;
    private static final int LONG_REQUEST_ZNODES = 2000;

    enum Trouble {
        SLOW_DISKS,
        LOSSY_LINKS,
        STARVED_CPUS,
        BLIP_OF_ONE,
        BLIP_OF_ALL
    }

    enum SecondFault {
        NONE,
        PAUSE,
        CRASH
    }

    /** Runs that each aim at one rule. */
    enum Scenario {
        BLIP_OF_A_MEMBER,
        /** The blips last 6 s and a retransmission, and meet idle clients at all phases of their pings. */
        BLIP_OF_AN_OBSERVER,
        CRASH_ON_SLOW_DISKS,
        /** The restarted server could join, but that would stop writes for seven fsyncs. */
        RETURN_ON_SLOW_DISKS,
        RECONNECTION_ON_SLOW_DISKS,
        /** Clients that never ping move at all phases of an fsync. */
        MOVES_ON_SLOW_DISKS,
        OBSERVER_ON_SLOW_DISKS,
        FAR_OBSERVER_ON_SLOW_DISKS,
        /** A dead client's session ends two commits after it is due. */
        DEATH_ON_SLOW_DISKS,
        /** The same while earlier sessions are still ending. */
        MANY_DEATHS_ON_SLOW_DISKS,
        /** A client is cut off right after a slow reply, and the disks recover. */
        LATE_REPLY,
        LATE_REPLY_OF_AN_OBSERVER,
        /** The clients of the survivors move while the dead member holds up all commits. */
        RECONNECTION_IN_A_VIEW_CHANGE,
        /** The view change outlasts a session's timeout. The observer's clients move, and keep their sessions. */
        CRASH_BESIDE_AN_OBSERVER,
        /** A member's own slot waits for its disk, which the others must not take for a broken link. */
        UNSYNCED_WRITES_ON_SLOW_DISKS,
        /** A server wakes from a long pause when all disks are slow, and has to read the others' logs. */
        STANDBY_ON_SLOW_DISKS,
        /** A server is killed while all apply a request that outlasts a client's patience. */
        CRASH_DURING_A_LONG_REQUEST,
        /** One survivor is still applying the old view when the other has answered a later write of it. */
        READ_BEHIND_A_LONG_REQUEST,
        /** After a blip, one of a member's links works again a moment before the other. */
        UNEVEN_END_OF_A_BLIP,
        /** A client returns late to a server that wrongly believes its last one has exited, and is then cut off. */
        MOVE_INTO_A_PARTITION,
        /** The same, but its last server is only silent, and nobody hears it until then. */
        MOVE_BETWEEN_PARTITIONS,
        /** The same, but every other server believes that its last one has exited. */
        MOVE_PAST_A_FAILED_PROXY,
        /** The same, but the next server has seen an earlier process of that observer exit. */
        MOVE_FROM_A_RESTARTED_OBSERVER,
        /** A client returns late to a host that then hangs. To all others, its last server seems to have exited. */
        MOVE_AFTER_A_PROXY_FAILS,
        /** Its clients cannot be answered early, but those of other servers can. */
        MOVE_BESIDE_A_SILENT_OBSERVER,
        /** The clients of a server that stays cut off must move in time. */
        LASTING_PARTITION
    }

    private final Simulation simulation;
    private final World world;
    private final List<Machine> machines;
    private final List<SteadyClient> clients = new ArrayList<>();
    /** The clients whose server has crashed, or whose connection was broken. */
    private final List<SteadyClient> excused = new ArrayList<>();

    private boolean hadSlowWrites;

    private SharedTroubles(long number, int voters, int observers, FsyncPolicy policy, PrintStream trace) {
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, voters, observers, policy), trace);
        world = simulation.world();
        machines = IntStream.rangeClosed(1, voters + observers)
                .mapToObj(simulation::machine)
                .toList();
    }

    static void runRandom(long number, PrintStream trace) {
        Trouble trouble = Trouble.values()[(int) (number % Trouble.values().length)];
        SecondFault second = SecondFault.values()[(int) (number / 5 % SecondFault.values().length)];
        FsyncPolicy policy = number % 7 == 0 ? FsyncPolicy.WRITE_BARRIER : FsyncPolicy.DURABLE;
        int observers = number % 2 == 0 ? 1 : 0;
        SharedTroubles run = new SharedTroubles(number, number % 11 == 0 ? 5 : 3, observers, policy, trace);
        run.play(() -> run.suffer(trouble, second));
    }

    static void run(Scenario scenario, long number) {
        int observers = scenario.name().contains("OBSERVER") ? 1 : 0;
        FsyncPolicy policy =
                scenario == Scenario.UNSYNCED_WRITES_ON_SLOW_DISKS ? FsyncPolicy.WRITE_BARRIER : FsyncPolicy.DURABLE;
        SharedTroubles run = new SharedTroubles(number, 3, observers, policy, null);
        run.play(() -> run.follow(scenario, run.machines.get((int) (number % 3))));
    }

    private void play(Runnable steps) {
        simulation.runScript(() -> {
            for (Machine machine : machines) {
                for (Work work : Work.values()) {
                    clients.add(new SteadyClient(simulation, machine.serverId(), work));
                }
            }
            pass(10 * SECOND + world.some(6 * SECOND)); // until the lag timeout is short
            steps.run();
            machines.forEach(Machine::start);
            pass(SteadyClient.TIMEOUT_MILLIS * MILLI);
            require(clients.stream().allMatch(SteadyClient::isConnected), "a client stays out%n%s", simulation);
            clients.forEach(SteadyClient::leave);
            simulation.finish();
            return null;
        });
    }

    /** Nobody may be disconnected meanwhile. */
    private void pass(long nanos) {
        for (long end = world.now() + nanos; world.now() < end; ) {
            world.runUntil(Math.min(end, world.now() + 100 * MILLI));
            for (SteadyClient client : clients) {
                require(
                        client.disconnections() == 0
                                || excused.contains(client)
                                || hadSlowWrites && client.hasTimedOut(),
                        "a client that %s is disconnected at %d ms, and tries server %d next%n%s",
                        client.work(),
                        world.now() / MILLI,
                        client.serverId(),
                        simulation);
            }
        }
    }

    private long between(long fromMillis, long toMillis) {
        return world.random().nextLong(fromMillis, toMillis) * MILLI;
    }

    private Machine anyMachine() {
        return machines.get(world.random().nextInt(machines.size()));
    }

    private void suffer(Trouble trouble, SecondFault second) {
        Machine victim = anyMachine();
        world.after(between(0, 10_000), () -> {
            switch (second) {
                case NONE -> {}
                case PAUSE -> victim.standStill(between(100, 900));
                case CRASH -> crash(victim);
            }
        });
        switch (trouble) {
            case SLOW_DISKS -> slowDisks(between(100, 3000), () -> pass(TROUBLE_NANOS));
            case LOSSY_LINKS -> {
                simulation.network().setLinkFault(Network.ALL_SERVERS, LinkFault.losingOneIn(20, world));
                pass(TROUBLE_NANOS);
                simulation.network().setLinkFault(0, null);
            }
            case STARVED_CPUS -> {
                machines.forEach(machine ->
                        world.after(between(0, 100), () -> throttle(machine, world.now() + TROUBLE_NANOS)));
                pass(TROUBLE_NANOS);
            }
            case BLIP_OF_ONE -> blips(List.of(anyMachine()));
            case BLIP_OF_ALL -> blips(machines);
        }
    }

    private void follow(Scenario scenario, Machine victim) {
        switch (scenario) {
            case BLIP_OF_A_MEMBER -> blip(List.of(victim), 6 * SECOND);
            case BLIP_OF_AN_OBSERVER -> blipAtEachPhase(machines.get(3));
            case CRASH_ON_SLOW_DISKS -> slowDisks(5500 * MILLI, () -> crashOnSlowDisks(victim));
            case RETURN_ON_SLOW_DISKS -> returnOnSlowDisks(victim);
            case RECONNECTION_ON_SLOW_DISKS -> slowDisks(5 * SECOND, this::reconnectOnSlowDisks);
            case MOVES_ON_SLOW_DISKS -> moveOnSlowDisks();
            case STANDBY_ON_SLOW_DISKS -> machines.forEach(this::standbyOnSlowDisks);
            case OBSERVER_ON_SLOW_DISKS -> slowDisks(8500 * MILLI, () -> pass(TROUBLE_NANOS));
            case FAR_OBSERVER_ON_SLOW_DISKS -> slowDownBesideFarObserver();
            case DEATH_ON_SLOW_DISKS -> dieOnSlowDisks(victim);
            case MANY_DEATHS_ON_SLOW_DISKS -> dieInARow(victim);
            case LATE_REPLY -> replyLate(victim);
            case LATE_REPLY_OF_AN_OBSERVER -> replyLate(machines.get(3));
            case RECONNECTION_IN_A_VIEW_CHANGE -> slowDisks(3 * SECOND, () -> reconnectInViewChange(victim));
            case MOVE_AFTER_A_PROXY_FAILS -> moveAfterProxyFails(victim);
            case CRASH_BESIDE_AN_OBSERVER -> slowDisks(5500 * MILLI, () -> crashBesideObserver(victim));
            case UNSYNCED_WRITES_ON_SLOW_DISKS -> slowDownRepeatedly();
            case CRASH_DURING_A_LONG_REQUEST -> crashDuringLongRequest(victim);
            case READ_BEHIND_A_LONG_REQUEST -> readBehindLongRequest(victim);
            case UNEVEN_END_OF_A_BLIP -> slowDisks(SECOND, () -> endBlipUnevenly(victim));
            case MOVE_INTO_A_PARTITION -> moveIntoPartition(victim, next -> failProxy(victim, next));
            case MOVE_PAST_A_FAILED_PROXY -> moveIntoPartition(victim, next -> failAllProxies(victim));
            case MOVE_BETWEEN_PARTITIONS ->
                moveIntoPartition(victim, next -> simulation.network().isolate(victim.serverId()));
            case MOVE_FROM_A_RESTARTED_OBSERVER -> moveFromRestartedObserver(machines.get(3));
            case MOVE_BESIDE_A_SILENT_OBSERVER -> slowDisks(5 * SECOND, this::moveBesideSilentObserver);
            case LASTING_PARTITION -> partition(victim);
        }
    }

    /** On slow disks, an observer needs every member to confirm its sessions. */
    private void crash(Machine victim) {
        int voters = simulation.config().voters();
        clients.stream()
                .filter(client -> client.serverId() == victim.serverId() || hadSlowWrites && client.serverId() > voters)
                .forEach(excused::add);
        victim.kill(false);
    }

    private void slowDisks(long fsyncNanos, Runnable meanwhile) {
        hadSlowWrites = true;
        machines.forEach(machine -> machine.setFsyncNanos(fsyncNanos + world.some(fsyncNanos / 50)));
        meanwhile.run();
        machines.forEach(machine -> machine.setFsyncNanos(0));
    }

    /** As a CPU quota does. */
    private void throttle(Machine machine, long end) {
        if (world.now() < end) {
            machine.standStill(world.oneIn(10) ? 194 * MILLI : 94 * MILLI);
            long runsAt = machine.isUp() ? machine.process().standsStillUntil() : world.now() + 100 * MILLI;
            world.at(runsAt + 6 * MILLI, () -> throttle(machine, end));
        }
    }

    private void blips(List<Machine> victims) {
        for (int i = 0; i < 3; i++) {
            blip(victims, between(1500, 7000));
            pass(between(5000, 8000));
        }
    }

    private void blipAtEachPhase(Machine victim) {
        for (int i = 0; i < 100; i++) {
            clients.add(new SteadyClient(simulation, victim.serverId(), Work.IDLE));
            pass(60 * MILLI);
        }
        for (int i = 0; i < 2; i++) {
            pass(12 * SECOND);
            blip(List.of(victim), 7 * SECOND);
        }
    }

    private void crashBesideObserver(Machine victim) {
        pass(between(1000, 10_000));
        crash(victim);
        pass(2 * TROUBLE_NANOS);
    }

    private void slowDownBesideFarObserver() {
        simulation.network().setDistance(4, 250 * MILLI);
        pass(5 * SECOND);
        slowDisks(8500 * MILLI, () -> pass(TROUBLE_NANOS));
    }

    private void dieOnSlowDisks(Machine machine) {
        List<SteadyClient> holders = IntStream.range(0, 4)
                .mapToObj(i -> new SteadyClient(simulation, machine.serverId(), Work.READS))
                .toList();
        pass(SECOND);
        slowDisks(3 * SECOND, () -> {
            long lateNanos = 0;
            for (SteadyClient holder : holders) {
                pass(between(3000, 6000));
                long dueAt = holder.sentAt() + SteadyClient.TIMEOUT_MILLIS * MILLI;
                holder.leave();
                world.runTo(() -> !machine.state().hasSession(holder.sessionId()), 2 * TROUBLE_NANOS);
                lateNanos += world.now() - dueAt;
            }
            long meanMillis = lateNanos / holders.size() / MILLI;
            require(meanMillis <= 6500, "a lock passes on %d ms late on average", meanMillis); // two fsyncs and a tick
        });
    }

    private void dieInARow(Machine machine) {
        List<SteadyClient> holders = IntStream.range(0, 12)
                .mapToObj(i -> new SteadyClient(simulation, machine.serverId(), Work.READS))
                .toList();
        pass(SECOND);
        slowDisks(3 * SECOND, () -> {
            pass(15 * SECOND); // until slow disks no longer count as an outage
            for (int i = 0; i < holders.size(); i++) {
                world.after(i * 1100 * MILLI, holders.get(i)::leave);
            }
            long lateNanos = 0;
            for (SteadyClient holder : holders) {
                world.runTo(() -> !machine.state().hasSession(holder.sessionId()), 2 * TROUBLE_NANOS);
                lateNanos += world.now() - holder.sentAt() - SteadyClient.TIMEOUT_MILLIS * MILLI;
            }
            long meanMillis = lateNanos / holders.size() / MILLI;
            require(meanMillis <= 5800, "a lock passes on %d ms late on average", meanMillis);
        });
    }

    private void replyLate(Machine machine) {
        List<SteadyClient> holders = new ArrayList<>();
        for (int i = 0; i < 17; i++) {
            holders.add(new SteadyClient(simulation, machine.serverId(), Work.IDLE));
            pass(MILLI); // the time names its znode
        }
        pass(SECOND);
        slowDisks(8500 * MILLI, () -> {
            pass(TROUBLE_NANOS); // until slow disks no longer count as an outage
            for (SteadyClient holder : holders) { // at all phases of an fsync
                holder.askAndFallSilent();
                pass(500 * MILLI);
            }
        });
        pass(TROUBLE_NANOS);
        require(
                holders.stream().noneMatch(holder -> machine.state().hasSession(holder.sessionId())),
                "a dead session lives%n%s",
                simulation);
    }

    private void reconnectInViewChange(Machine victim) {
        pass(between(6000, 9000));
        List<SteadyClient> moving = clients.stream()
                .filter(client -> client.serverId() != victim.serverId())
                .toList();
        crash(victim);
        pass(SECOND);
        excused.addAll(moving);
        moving.forEach(client -> client.moveTo(1 + victim.serverId() % machines.size()));
        pass(2 * SECOND);
        require(moving.stream().allMatch(SteadyClient::isConnected), "a client cannot reconnect%n%s", simulation);
        pass(TROUBLE_NANOS);
    }

    private void moveAfterProxyFails(Machine last) {
        Machine next = machines.get(last.serverId() % machines.size());
        SteadyClient holder = new SteadyClient(simulation, last.serverId(), Work.READS);
        excused.addAll(clients);
        slowDisks(800 * MILLI, () -> {
            pass(8 * SECOND);
            holder.stayAway(17 * SECOND);
            pass(16_800 * MILLI);
            failAllProxies(last);
            world.runTo(holder::isConnected, 1200 * MILLI);
            next.standStill(TROUBLE_NANOS);
            holder.leave();
            simulation.network().heal();
        });
        pass(2 * TROUBLE_NANOS);
        require(!last.state().hasSession(holder.sessionId()), "a dead session lives%n%s", simulation);
    }

    private void slowDownRepeatedly() {
        long before = machines.get(0).replica().status().decided().viewId();
        for (int i = 0; i < 4; i++) {
            slowDisks(between(1000, 3000), () -> {
                machines.get(0).setFsyncNanos(SECOND);
                pass(20 * SECOND);
            });
            pass(25 * SECOND);
        }
        require(
                machines.get(0).replica().status().decided().viewId() == before,
                "the view has changed%n%s",
                simulation);
    }

    private void blip(List<Machine> victims, long nanos) {
        victims.forEach(machine -> simulation.network().isolate(machine.serverId()));
        pass(nanos);
        simulation.network().heal();
    }

    private void crashOnSlowDisks(Machine victim) {
        pass(between(1000, 10_000));
        crash(victim);
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(6 * 5600 * MILLI + 3 * SECOND, SECOND);
        probe.stop();
        pass(20 * SECOND);
        requireQuickReads();
    }

    private void returnOnSlowDisks(Machine victim) {
        crash(victim);
        pass(2 * SECOND);
        slowDisks(SECOND, () -> {
            WriteProbe probe = new WriteProbe(simulation);
            pass(2 * SECOND);
            victim.start();
            probe.requireWrites(3 * SECOND, TROUBLE_NANOS);
            probe.stop();
            require(victim.frontend().isServing(), "the restarted server serves nobody%n%s", simulation);
        });
    }

    private void reconnectOnSlowDisks() {
        pass(between(6000, 12_000));
        excused.addAll(clients);
        for (int i = 0; i < 3; i++) {
            clients.forEach(SteadyClient::hangUp);
            pass(1500 * MILLI);
            require(clients.stream().allMatch(SteadyClient::isConnected), "a client cannot reconnect%n%s", simulation);
        }
        pass(TROUBLE_NANOS);
    }

    private void moveOnSlowDisks() {
        List<SteadyClient> moving = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            moving.add(new SteadyClient(simulation, 1, Work.PIPELINES));
            pass(100 * MILLI);
        }
        slowDisks(7 * SECOND, () -> {
            pass(10 * SECOND);
            for (SteadyClient client : moving) {
                client.hangUp();
                pass(700 * MILLI);
            }
            pass(TROUBLE_NANOS);
        });
        clients.addAll(moving);
        excused.addAll(moving);
    }

    private void standbyOnSlowDisks(Machine victim) {
        clients.stream()
                .filter(client -> client.serverId() == victim.serverId())
                .forEach(excused::add);
        victim.standStill(40 * SECOND);
        pass(39 * SECOND);
        slowDisks(7 * SECOND, () -> {
            Set<Position> reached = new HashSet<>();
            for (int second = 0; second < 60; second++) {
                pass(SECOND);
                reached.add(victim.replica().status().applied());
            }
            // The simulated log returns few slots with each read, and a read follows each fsync.
            require(reached.size() >= 9, "the standby does not catch up%n%s", simulation);
        });
        pass(TROUBLE_NANOS);
    }

    private void crashDuringLongRequest(Machine victim) {
        Machine survivor = machines.get(victim.serverId() % 3);
        beginLongRequest(clientAt(survivor));
        pass(SECOND);
        crash(victim);
        pass(13 * SECOND);
        require(survivor.state().isHalfApplied(), "the request was finished without yielding");
        setStepNanos(0);
        requireQuickReads();
    }

    private void readBehindLongRequest(Machine victim) {
        Machine quick = machines.get(victim.serverId() % 3);
        Client writer = clientAt(quick);
        Client reader = clientAt(machines.get(quick.serverId() % 3));
        beginLongRequest(writer);
        pass(100 * MILLI);
        writer.sendBeside(SubtreeRequests.create("/after"), (error, zxid, body) -> {});
        pass(100 * MILLI);
        crash(victim);
        quick.process().setStepNanos(0);
        pass(SECOND);
        require(Checker.exists(quick.state(), "/after"), "the write is not applied%n%s", simulation);
        int[] result = {ErrorCode.CONNECTION_LOSS};
        reader.sendBeside(SubtreeRequests.getData("/after", false), (error, zxid, body) -> result[0] = error);
        pass(300 * MILLI);
        setStepNanos(0);
        pass(SECOND);
        require(result[0] == ErrorCode.OK, "a read of an acknowledged write ends with %d", result[0]);
    }

    private Client clientAt(Machine machine) {
        Client client = simulation.addClient();
        client.onlyPing();
        require(world.runTo(client::isConnected, 5 * SECOND), "the client is not served%n%s", simulation);
        client.moveTo(machine.serverId());
        pass(SECOND);
        return client;
    }

    private void beginLongRequest(Client writer) {
        hadSlowWrites = true;
        setStepNanos(8 * MILLI);
        writer.sendBeside(
                SubtreeRequests.multi(IntStream.range(0, LONG_REQUEST_ZNODES)
                        .mapToObj(i -> SubtreeRequests.create("/long" + i))
                        .toList()),
                (error, zxid, body) -> {});
    }

    private void setStepNanos(long nanos) {
        machines.stream()
                .filter(Machine::isUp)
                .forEach(machine -> machine.process().setStepNanos(nanos));
    }

    private void requireQuickReads() {
        for (SteadyClient client : clients) {
            boolean staysQuick = client.work() == Work.READS && !excused.contains(client);
            long waitedNanos = client.longestWaitNanos();
            require(!staysQuick || waitedNanos < SECOND, "a read waits %d ms for the view change", waitedNanos / MILLI);
        }
    }

    private void endBlipUnevenly(Machine victim) {
        pass(5 * SECOND);
        long before = victim.replica().status().decided().viewId();
        machines.forEach(machine -> simulation.network().isolate(machine.serverId()));
        pass(3 * SECOND);
        simulation.network().heal();
        int late = 1 + victim.serverId() % machines.size();
        cutLink(victim, late);
        pass(500 * MILLI);
        simulation.network().heal();
        pass(15 * SECOND);
        require(victim.replica().status().decided().viewId() == before, "the view has changed%n%s", simulation);
    }

    /** @param trouble cuts the client's last server off from the one with the given id, shortly before the move */
    private void moveIntoPartition(Machine last, IntConsumer trouble) {
        int nextId = 1 + last.serverId() % machines.size();
        SteadyClient holder = new SteadyClient(simulation, last.serverId(), Work.READS);
        excused.addAll(clients);
        slowDisks(1500 * MILLI, () -> {
            pass(8 * SECOND);
            holder.stayAway(17 * SECOND);
            pass(15_900 * MILLI);
            trouble.accept(nextId);
            world.runTo(holder::isConnected, 3 * SECOND);
            Machine next = simulation.machine(nextId);
            require(
                    !holder.isConnected()
                            || holder.serverId() != nextId
                            || next.state().sessionOwner(holder.sessionId()).serverId() == nextId,
                    "a client is answered although its last server may expire it%n%s",
                    simulation);
            simulation.network().heal();
            simulation.network().isolate(nextId);
            world.runTo(() -> !last.state().hasSession(holder.sessionId()), TROUBLE_NANOS);
            require(
                    !holder.isConnected() || holder.serverId() != nextId,
                    "a client trusts a session that has expired%n%s",
                    simulation);
            holder.leave();
            simulation.network().heal();
        });
    }

    private void moveFromRestartedObserver(Machine observer) {
        crash(observer);
        pass(SECOND);
        cutLink(observer, 1);
        observer.start();
        pass(5 * SECOND);
        moveIntoPartition(observer, next -> simulation.network().isolate(observer.serverId()));
    }

    private void moveBesideSilentObserver() {
        pass(6 * SECOND);
        simulation.network().isolate(4);
        pass(1500 * MILLI);
        List<SteadyClient> moving =
                clients.stream().filter(client -> client.serverId() >= 3).toList();
        List<SteadyClient> ofVoter =
                moving.stream().filter(client -> client.serverId() == 3).toList();
        excused.addAll(moving);
        moving.forEach(client -> client.moveTo(1));
        pass(2 * SECOND);
        require(ofVoter.stream().allMatch(SteadyClient::isConnected), "a client cannot reconnect%n%s", simulation);
        simulation.network().heal();
    }

    private void failAllProxies(Machine machine) {
        machines.stream().filter(other -> other != machine).forEach(other -> failProxy(machine, other.serverId()));
    }

    private void failProxy(Machine machine, int otherId) {
        cutLink(machine, otherId);
        simulation.network().pretendExit(machine.serverId(), otherId);
    }

    private void cutLink(Machine machine, int otherId) {
        simulation.network().cut(machine.serverId(), otherId);
        simulation.network().cut(otherId, machine.serverId());
    }

    private void partition(Machine victim) {
        List<SteadyClient> stranded = clients.stream()
                .filter(client -> client.serverId() == victim.serverId())
                .toList();
        excused.addAll(stranded);
        simulation.network().isolate(victim.serverId());
        pass(SteadyClient.TIMEOUT_MILLIS * MILLI / 2 + SECOND);
        require(
                stranded.stream().allMatch(client -> client.isConnected() && client.serverId() != victim.serverId()),
                "a client stays with a server that is cut off");
        pass(SteadyClient.TIMEOUT_MILLIS * MILLI);
        simulation.network().heal();
    }
}
