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
        /** The others go on without that member, which must not keep its clients waiting. */
        ONE_WHILE_INSTALLING(5, StuckDisks::stickOneWhileInstalling),
        /** The other voters have restarted. They are a majority, but start no ballot while they hear a member. */
        THE_LAST_MEMBER(3, StuckDisks::stickLastMembers),
        /** The same with two such members. */
        THE_LAST_TWO_MEMBERS(5, StuckDisks::stickLastMembers);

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

    private void stickOneWhileInstalling() {
        Machine stuck = machines.get(2);
        machines.get(0).kill(false);
        boolean installs = world.runTo(() -> stuck.replica().status().role() instanceof Role.Installing, 3 * SECOND);
        require(installs, "no view is installed%n%s", simulation);
        stuck.disk().stick(true);
        require(world.runTo(() -> !serves(stuck), STUCK_NANOS), "a hung member keeps its clients%n%s", simulation);
    }

    private void stickLastMembers() {
        int minority = machines.size() / 2;
        machines.subList(0, minority).forEach(machine -> machine.disk().stick(true));
        List<Machine> majority = machines.subList(minority, machines.size());
        majority.forEach(machine -> machine.kill(false));
        majority.forEach(Machine::start);
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(2 * STUCK_NANOS, SECOND);
        probe.stop();
    }

    private static boolean serves(Machine machine) {
        return machine.frontend() != null && machine.frontend().isServing();
    }
}
