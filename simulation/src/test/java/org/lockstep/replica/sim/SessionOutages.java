package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.RegisteredClient.TIMEOUT_NANOS;
import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;

/** Outages that outlast a session's timeout. Each session must end, or survive, as it would on ZooKeeper. */
final class SessionOutages {
    enum Scenario {
        /** It ends just before Curator would give up, so the clients must have stayed in reach of a server. */
        DISKS_HANG(Balancer::wantsClients),
        /** One disk hangs first, so the others try to go on without it. */
        DISKS_HANG_IN_TURN(Balancer::wantsClients),
        /** A server also pauses, but a view change would need the disks too. */
        DISKS_HANG_IN_A_VIEW_CHANGE(Balancer::wantsClients),
        DISKS_HANG_AND_NOBODY_IS_READY(Balancer::isReady),
        /** A standalone server with one client calls fsync on its main loop, so this looks like a pause. */
        DISK_BLOCKS_THE_MAIN_LOOP(Balancer::wantsClients),
        ALL_PAUSE(Machine::isUp),
        /** The server that goes on turns the clients away. */
        A_MAJORITY_PAUSES(Balancer::wantsClients),
        CLIENTS_DIE_BEFORE_A_SHORT_PAUSE(Machine::isUp),
        TABLES_ARE_COLD(Balancer::isReady);

        private final Predicate<Machine> probe;

        Scenario(Predicate<Machine> probe) {
            this.probe = probe;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final Scenario scenario;
    private final List<Machine> machines;
    private final List<RegisteredClient> clients = new ArrayList<>();

    private SessionOutages(Simulation simulation, Scenario scenario) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.scenario = scenario;
        machines = IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .toList();
        Balancer balancer = new Balancer(simulation, scenario.probe);
        boolean someGiveUp = scenario == Scenario.DISKS_HANG
                || scenario == Scenario.DISKS_HANG_IN_TURN
                || scenario == Scenario.ALL_PAUSE;
        for (int i = 0; i < (scenario == Scenario.DISK_BLOCKS_THE_MAIN_LOOP ? 1 : 6); i++) {
            clients.add(new RegisteredClient(world, balancer, "/instance" + i, someGiveUp && i % 2 == 0));
        }
    }

    static void run(Scenario scenario, long number) {
        int voters = switch (scenario) {
            case DISK_BLOCKS_THE_MAIN_LOOP -> 1;
            case DISKS_HANG_IN_TURN, DISKS_HANG_IN_A_VIEW_CHANGE, A_MAJORITY_PAUSES, TABLES_ARE_COLD -> 3;
            default -> number % 3 == 0 ? 1 : 3;
        };
        long seed = (number % 2 == 0 ? 0 : SimConfig.FIRST_STANDBY_SEED) + 16 * number;
        Simulation simulation =
                new Simulation(SimConfig.scriptedWithSeed(seed, voters, 0, FsyncPolicy.DURABLE, 0, 60 * MILLI), null);
        if (scenario == Scenario.TABLES_ARE_COLD) {
            simulation.withColdCaches();
        }
        simulation.runScript(() -> {
            new SessionOutages(simulation, scenario).script();
            return null;
        });
    }

    private void script() {
        pass(4 * SECOND + world.some(SECOND));
        require(clients.stream().allMatch(RegisteredClient::isRegistered), "the clients do not register");
        switch (scenario) {
            case DISKS_HANG -> hangDisksBetweenWrites();
            case DISKS_HANG_IN_TURN -> hangDisksInTurn();
            case DISKS_HANG_AND_NOBODY_IS_READY -> hangDisks(3 * TIMEOUT_NANOS);
            case DISK_BLOCKS_THE_MAIN_LOOP -> blockMainLoop();
            case DISKS_HANG_IN_A_VIEW_CHANGE -> hangDisksInAViewChange();
            case ALL_PAUSE -> pauseAll();
            case A_MAJORITY_PAUSES -> pause(machines.subList(0, 2), 2 * TIMEOUT_NANOS);
            case CLIENTS_DIE_BEFORE_A_SHORT_PAUSE -> killClients(TIMEOUT_NANOS / 2);
            case TABLES_ARE_COLD -> coolTables();
        }
        pass(2 * TIMEOUT_NANOS);
        for (RegisteredClient client : clients) {
            int expected = scenario == Scenario.ALL_PAUSE && client.givesUp() ? 1 : 0;
            require(client.lostSessions() == expected, "a client has lost its session %d times", client.lostSessions());
            require(client.isRegistered(), "a client is not registered");
        }
        killClients(0);
    }

    private void hangDisks(long nanos) {
        machines.forEach(machine -> machine.disk().stick(true));
        pass(nanos);
        machines.forEach(machine -> machine.disk().stick(false));
    }

    /** A disk that hangs one write before the others gets its server suspected, which is the next scenario. */
    private void hangDisksBetweenWrites() {
        require(world.runTo(() -> clients.stream().allMatch(RegisteredClient::isIdle), SECOND), "writes never pause");
        hangDisks(29 * TIMEOUT_NANOS / 20);
    }

    private void hangDisksInTurn() {
        machines.get(0).disk().stick(true);
        pass(150 * MILLI);
        hangDisks(TIMEOUT_NANOS - 150 * MILLI);
    }

    private void hangDisksInAViewChange() {
        world.after(1500 * MILLI, () -> machines.get(2).standStill(SECOND));
        hangDisks(3 * TIMEOUT_NANOS);
        require(machines.stream().anyMatch(Balancer::wantsClients), "no server is in reach");
    }

    private void blockMainLoop() {
        Machine machine = machines.get(0);
        pass(2 * SECOND); // until its client counts as the only one
        machine.setFsyncNanos(2 * TIMEOUT_NANOS);
        boolean blocks = world.runTo(() -> !machine.process().isResponsive(), SECOND);
        machine.setFsyncNanos(0);
        if (blocks) { // otherwise the log thread does
            machine.standStill(2 * TIMEOUT_NANOS); // tasks that are already scheduled must wait too
        }
        pass(2 * TIMEOUT_NANOS);
    }

    private void pauseAll() {
        pause(machines, 2 * TIMEOUT_NANOS);
        if (machines.size() == 1) { // with a slow disk, the expiries take longer than any fixed wait
            machines.get(0).setFsyncNanos(400 * MILLI);
            pass(2 * SECOND);
            machines.get(0).setFsyncNanos(0);
        }
    }

    private void pause(List<Machine> paused, long nanos) {
        paused.forEach(machine -> machine.standStill(nanos));
        pass(nanos);
    }

    private void killClients(long pauseNanos) {
        clients.forEach(RegisteredClient::die);
        clients.clear();
        pass(500 * MILLI);
        pause(machines, pauseNanos);
        pass(TIMEOUT_NANOS - pauseNanos);
        require(machines.get(0).state().sessionCount() == 0, "dead sessions live too long");
    }

    private void coolTables() {
        for (int i = 0; i < 4; i++) {
            simulation.addClient().moveTo(2); // they write znodes that are not on the heap
        }
        pass(SECOND);
        Machine cold = machines.get(2);
        cold.hangStateReads(1900 * MILLI);
        require(world.runTo(() -> !Balancer.isReady(cold), 1900 * MILLI), "a cold server is ready");
        require(blamesColdTables(cold), "a cold server gives the wrong cause");
        pass(4 * SECOND);
        require(Balancer.isReady(cold), "a warm server is not ready");

        machines.forEach(machine -> machine.hangStateReads(1900 * MILLI));
        pass(1850 * MILLI);
        require(machines.stream().anyMatch(SessionOutages::blamesColdTables), "no server is cold");
        require(machines.stream().anyMatch(Balancer::isReady), "no server is ready");
        simulation.clients().forEach(Client::fallSilent);
    }

    private static boolean blamesColdTables(Machine machine) {
        return machine.replica().status().report().cause().contains("read their znodes from disk");
    }

    private void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
