package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Role;
import org.lockstep.fsync.FsyncPolicy;

/** Disks make no progress for longer than {@code slowTimeout} during a view change. */
final class StuckDisks {
    private static final long STUCK_NANOS = Timeouts.DEFAULTS.slowNanos() + 3 * SECOND;

    enum Scenario {
        /** Shared storage pauses. The view change must end as soon as the storage is back. */
        ALL_WHILE_VOTING(3, StuckDisks::stickAllWhileVoting),
        /** The others go on without that member, which must not keep its clients waiting. */
        ONE_WHILE_INSTALLING(5, StuckDisks::stickOneWhileInstalling);

        private final int voters;
        private final Consumer<StuckDisks> script;

        Scenario(int voters, Consumer<StuckDisks> script) {
            this.voters = voters;
            this.script = script;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final List<Machine> machines;

    private StuckDisks(Scenario scenario, long number) {
        FsyncPolicy policy = FsyncPolicy.values()[(int) (number % FsyncPolicy.values().length)];
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, scenario.voters, 0, policy), null);
        world = simulation.world();
        machines = IntStream.rangeClosed(1, scenario.voters)
                .mapToObj(simulation::machine)
                .toList();
    }

    static void run(Scenario scenario, long number) {
        StuckDisks run = new StuckDisks(scenario, number);
        run.simulation.runScript(() -> {
            WriteProbe probe = new WriteProbe(run.simulation);
            probe.requireWrites(SECOND, 2 * SECOND);
            scenario.script.accept(run);
            probe.stop();
            run.machines.forEach(machine -> machine.disk().stick(false));
            run.machines.forEach(Machine::start);
            run.simulation.finish();
            return null;
        });
    }

    private void stickAllWhileVoting() {
        List<Machine> survivors = machines.subList(1, machines.size());
        survivors.forEach(machine -> machine.disk().stick(true));
        machines.get(0).kill(false);
        boolean oneLeaves = world.runTo(() -> !survivors.stream().allMatch(StuckDisks::serves), STUCK_NANOS);
        require(!oneLeaves, "a member that the next view needs drops its clients%n%s", simulation);
        survivors.forEach(machine -> machine.disk().stick(false));
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(2 * SECOND, SECOND);
        probe.stop();
    }

    private void stickOneWhileInstalling() {
        Machine stuck = machines.get(2);
        machines.get(0).kill(false);
        boolean installs = world.runTo(() -> stuck.replica().status().role() instanceof Role.Installing, 3 * SECOND);
        require(installs, "no view is installed%n%s", simulation);
        stuck.disk().stick(true);
        require(world.runTo(() -> !serves(stuck), STUCK_NANOS), "a hung member keeps its clients%n%s", simulation);
    }

    private static boolean serves(Machine machine) {
        return machine.frontend() != null && machine.frontend().isServing();
    }
}
