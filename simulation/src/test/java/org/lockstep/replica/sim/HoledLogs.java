package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Two members each take a create at once. One's disk is copied when it has its own create, but not the other's, which
 * is ordered first. The standby and the observer apply both, and then that member goes back to the copy.
 */
final class HoledLogs {
    private static final int STANDBY = 3;
    private static final int OBSERVER = 4;
    private static final List<String> PATHS = List.of("/through1", "/through2");

    enum Scenario {
        /** The other member keeps its disk, and starts after the others. */
        OTHER_MEMBER_LATE,
        /** The other member goes back to before both creates, so only the standby can keep them. */
        BOTH_MEMBERS_RESTORED,
        /** The same, but the standby is killed while only its copy of the log has the creates. */
        STANDBY_RESTARTED_BEFORE_CHECKPOINT,
        /** Both members go back, and the standby starts when they serve again. */
        STANDBY_LATE,
        /** Only the log goes back, and the state has both creates. The standby is as old as the other member. */
        STATE_NEWER_THAN_LOG
    }

    private final Scenario scenario;
    private final Simulation simulation;
    private final World world;
    private int acknowledged;

    private HoledLogs(Scenario scenario, long number, PrintStream trace) {
        this.scenario = scenario;
        FsyncPolicy policy = number % 5 == 0 ? FsyncPolicy.NO_SYNC : FsyncPolicy.DURABLE;
        SimConfig config = LongStream.iterate(100 * number, next -> next + 1)
                .mapToObj(next -> SimConfig.scripted(next, 3, 1, policy, 0, SECOND))
                .filter(drawn -> Timeouts.of(drawn).equals(Timeouts.DEFAULTS))
                .findFirst()
                .orElseThrow();
        simulation = new Simulation(config, trace, number % 2 == 0);
        world = simulation.world();
    }

    static void run(Scenario scenario, long number) {
        run(scenario, number, null);
    }

    /** Even numbers run on the real log. */
    static void run(Scenario scenario, long number, PrintStream trace) {
        HoledLogs run = new HoledLogs(scenario, number, trace);
        run.machines().forEach(machine -> machine.disk().calm());
        run.simulation.runScript(run::script);
    }

    private Void script() {
        Client client = simulation.addClient();
        client.onlyPing();
        client.moveTo(1); // any other server would report the session through the log
        simulation.network().setDistance(STANDBY, 10 * MILLI);
        require(world.runTo(() -> isViewOfTwo() && client.isConnected(), 60 * SECOND), "there is no standby");
        runFor(2 * SECOND + world.some(SECOND));

        List<Runnable> before = machines().stream()
                .map(machine -> machine.directory().snapshot())
                .toList();
        Machine holed = createOnBoth(client.sessionId());
        Machine other = simulation.machine(3 - holed.serverId());
        Runnable copy = holed.directory().snapshot();
        require(
                world.runTo(() -> acknowledged == 2 && machines().stream().allMatch(HoledLogs::hasBoth), 30 * SECOND),
                "the creates are not applied%n%s",
                simulation);
        boolean standbyKeepsRunning = scenario.compareTo(Scenario.BOTH_MEMBERS_RESTORED) <= 0 && world.oneIn(2);
        runFor(scenario == Scenario.STANDBY_RESTARTED_BEFORE_CHECKPOINT ? 20 * MILLI : 1500 * MILLI);

        if (scenario == Scenario.STATE_NEWER_THAN_LOG) {
            other.kill(false);
            simulation.machine(STANDBY).kill(false);
            holed.stop(() -> {});
            require(world.runTo(() -> !holed.isUp(), 30 * SECOND), "%s does not stop", holed);
            copy = holed.directory().keepingState(copy);
        }
        machines().stream()
                .filter(machine -> machine.serverId() != STANDBY || !standbyKeepsRunning)
                .forEach(machine -> machine.kill(false));
        copy.run();
        if (scenario != Scenario.OTHER_MEMBER_LATE) {
            before.get(other.serverId() - 1).run();
        }
        if (scenario == Scenario.STATE_NEWER_THAN_LOG) {
            before.get(STANDBY - 1).run();
        }
        simulation.beginAfterRestore(Set.of());
        simulation.network().setDistance(STANDBY, 0);
        restart(holed, other);
        return null;
    }

    /** Returns the member that has the later create, when neither has the other's. */
    private Machine createOnBoth(long sessionId) {
        simulation.network().setDistance(1, 15 * MILLI);
        Position end = endOf(1).compareTo(endOf(2)) > 0 ? endOf(1) : endOf(2);
        for (int id = 1; id <= 2; id++) {
            Machine machine = simulation.machine(id);
            machine.process().execute(() -> create(machine, sessionId));
        }
        require(world.runTo(() -> endOf(1).compareTo(end) > 0 && endOf(2).compareTo(end) > 0, SECOND), "no slots");
        simulation.network().setDistance(1, 0);
        return simulation.machine(endOf(1).compareTo(endOf(2)) > 0 ? 1 : 2);
    }

    private void restart(Machine holed, Machine other) {
        holed.start();
        world.after(scenario == Scenario.OTHER_MEMBER_LATE ? world.some(20 * SECOND) : 1, other::start);
        if (scenario == Scenario.STANDBY_LATE) {
            require(world.runTo(() -> holed.frontend().isServing(), 60 * SECOND), "the members do not serve");
        }
        simulation.machine(STANDBY).start();
        world.after(world.some(10 * SECOND), simulation.machine(OBSERVER)::start);
        require(
                world.runTo(() -> machines().stream().allMatch(Machine::isUp) && simulation.isWhole(), 60 * SECOND),
                "the restored ensemble does not serve%n%s",
                simulation);
        runFor(2 * SECOND);
        Machine first = simulation.machine(1);
        for (Machine machine : machines()) {
            require(
                    PATHS.stream().allMatch(path -> has(machine, path) == has(first, path)),
                    "servers 1 and %d serve different trees",
                    machine.serverId());
        }
        Machine standby = simulation.machine(STANDBY);
        require(
                hasBoth(first)
                        || scenario == Scenario.STANDBY_LATE
                                && standby.directory().hasOtherHistory(),
                "an acknowledged create is lost");
        simulation.finish();
    }

    private void create(Machine machine, long sessionId) {
        byte[] body = new JuteWriter()
                .writeString(PATHS.get(machine.serverId() - 1))
                .writeBuffer(new byte[1])
                .writeAcls(AclList.OPEN.entries())
                .writeInt(0)
                .toByteArray();
        int attach = machine.state().attach(sessionId);
        byte[] ids = Identities.NONE.encoded();
        machine.replica()
                .requests()
                .submit(reply -> acknowledged++, OpCode.CREATE, sessionId, attach, 0, ids, body, 0, body.length);
    }

    private boolean isViewOfTwo() {
        ViewRecord view = simulation.machine(1).replica().status().view();
        return view != null && view.members().size() == 2 && view.memberOn(STANDBY) == null;
    }

    private Position endOf(int serverId) {
        var order = simulation.machine(serverId).disk().order();
        return order.isEmpty() ? Position.START : order.lastKey();
    }

    private static boolean hasBoth(Machine machine) {
        return PATHS.stream().allMatch(path -> has(machine, path));
    }

    private static boolean has(Machine machine, String path) {
        return Checker.exists(machine.state(), path);
    }

    private List<Machine> machines() {
        return IntStream.rangeClosed(1, OBSERVER).mapToObj(simulation::machine).toList();
    }

    private void runFor(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
