package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A load balancer that probes the servers, and acts on each result a second later. Open connections stay. */
final class Balancer {
    private final Simulation simulation;
    private final World world;
    private final Predicate<Machine> probe;
    private List<Machine> targets = List.of();
    private int connections;

    Balancer(Simulation simulation, Predicate<Machine> probe) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.probe = probe;
        probeAll();
    }

    /** As {@code /health/ready?balancer=true}. */
    static boolean wantsClients(Machine machine) {
        return machine.process().isResponsive()
                && machine.replica().status().report().wantsClients();
    }

    /** As {@code /health/ready}. */
    static boolean isReady(Machine machine) {
        return wantsClients(machine) && machine.replica().status().report().ready();
    }

    private void probeAll() {
        List<Machine> passed = IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .filter(probe)
                .toList();
        world.after(SECOND, () -> targets = passed);
        world.after(200 * MILLI, this::probeAll);
    }

    /** The server for a new connection; null if that is refused. */
    SimFrontend next() {
        return targets.isEmpty()
                ? null
                : targets.get(connections++ % targets.size()).frontend();
    }
}
