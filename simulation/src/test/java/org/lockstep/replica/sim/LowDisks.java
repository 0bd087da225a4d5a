package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Server 3 has stepped out because its disk is exhausted, and then the others get into trouble. Writes must resume,
 * and growth must be refused, until there is space again.
 */
final class LowDisks {
    enum SecondFault {
        CRASH(simulation -> simulation.machine(2).kill(true)),
        PLANNED_STOP(simulation -> simulation.machine(2).stop(() -> {})),
        HUNG_DISK(simulation -> simulation.machine(2).disk().stick(true)),
        BROKEN_LINK(simulation -> {
            simulation.network().cut(1, 2);
            simulation.network().cut(2, 1);
        }),
        RESTART_WITHOUT_ONE(simulation -> {
            IntStream.of(1, 2, 3).forEach(id -> simulation.machine(id).kill(false));
            IntStream.of(1, 3).forEach(id -> simulation.machine(id).start());
        }),
        ALL_DISKS_FILL(simulation ->
                IntStream.of(1, 2).forEach(id -> simulation.machine(id).setFreeDisk(FreeDisk.LOW)));

        private final Consumer<Simulation> inflict;

        SecondFault(Consumer<Simulation> inflict) {
            this.inflict = inflict;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final List<Machine> machines;
    private final Machine low;

    private LowDisks(long number) {
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE), null);
        world = simulation.world();
        machines = IntStream.of(1, 2, 3).mapToObj(simulation::machine).toList();
        low = simulation.machine(3);
    }

    static void run(SecondFault fault, long number) {
        LowDisks run = new LowDisks(number);
        run.simulation.runScript(() -> run.script(fault));
    }

    private Void script(SecondFault fault) {
        simulation.addClient();
        stepOut();

        fault.inflict.accept(simulation);
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(8 * SECOND, 2 * SECOND);
        for (int i = 0; i < 15; i++) {
            probe.requireWrites(8 * SECOND, SECOND);
            require(
                    machines.stream()
                            .filter(LowDisks::isMember)
                            .allMatch(machine -> machine.frontend().refusesGrowth()),
                    "growth fills a member's disk%n%s",
                    simulation);
        }
        probe.stop();

        repairOthers();
        low.setFreeDisk(FreeDisk.AMPLE);
        simulation.finish();
        return null;
    }

    private void repairOthers() {
        List<Machine> others = machines.subList(0, 2);
        simulation.network().heal();
        for (Machine machine : others) {
            machine.setFreeDisk(FreeDisk.AMPLE);
            machine.disk().stick(false);
            machine.start();
        }
        require(
                world.runTo(() -> others.stream().allMatch(LowDisks::isMember), 40 * SECOND),
                "a repaired server stays out%n%s",
                simulation);
        world.runUntil(world.now() + 3 * SECOND);
        require(
                others.stream().noneMatch(machine -> machine.frontend().refusesGrowth()),
                "growth stays refused%n%s",
                simulation);
    }

    private void stepOut() {
        Bystander bystander = new Bystander(simulation, 1, new Bystander.Load(100 * MILLI, 100, SECOND));
        world.runUntil(world.now() + 3 * SECOND);
        low.setFreeDisk(FreeDisk.EXHAUSTED);
        world.runUntil(world.now() + 2 * SECOND);
        Position applied = low.replica().status().applied();
        world.runUntil(world.now() + 2 * SECOND + world.some(5 * SECOND));
        require(low.replica().status().applied().equals(applied), "a server goes on filling its exhausted disk");
        require(!Balancer.isReady(low), "a server that follows no log is ready");
        bystander.leave();
    }

    private static boolean isMember(Machine machine) {
        return machine.isUp()
                && machine.isHealthy()
                && machine.replica().status().view() != null;
    }
}
