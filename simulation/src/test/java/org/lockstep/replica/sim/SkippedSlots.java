package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * The newest restored log is two views older than a view that one disk has heard of, so nobody knows which of its slots
 * were dropped. The restore must wait if the standby may have skipped one, and otherwise go ahead however it is
 * interrupted.
 */
final class SkippedSlots {
    private static final int CREATES = 12;
    private static final int ATTEMPTS = 10;
    /** The log is then fed and replayed in several parts. */
    private static final int ZNODE_BYTES = 20_000;

    enum Scenario {
        /** The standby has skipped a slot of server 2, and its checkpoint says so. */
        SKIPPED_IN_CHECKPOINT,
        /** The same, but it is killed while only its copy of the log has the later slots. */
        SKIPPED_IN_COPY,
        /** The same, but a broken connection loses the announcement of the later views, and the feed comes first. */
        SKIPPED_BEFORE_THE_ANNOUNCEMENT,
        /** Nothing was skipped. The standby restarts when it has heard of the last view, but server 1 is missing. */
        RESTARTED_WHILE_WAITING,
        /** Nothing was skipped. The standby is killed when it has written a checkpoint in the middle of its replay. */
        KILLED_WHILE_REPLAYING,
        /** Nothing was skipped. Servers crash at random moments of the restore. */
        CRASHES_AT_RANDOM
    }

    private final Scenario scenario;
    private final Simulation simulation;
    private final World world;
    private final Machine first;
    private final Machine second;
    private final Machine standby;
    private final List<Machine> machines;
    private final List<String> paths = new ArrayList<>();
    private long sessionId;
    private long viewId;

    private SkippedSlots(Scenario scenario, long number, PrintStream trace) {
        this.scenario = scenario;
        SimConfig config = SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE);
        simulation = new Simulation(config, trace, number % 2 == 0);
        world = simulation.world();
        first = simulation.machine(1);
        second = simulation.machine(2);
        standby = simulation.machine(3);
        machines = List.of(first, second, standby);
    }

    static void run(Scenario scenario, long number) {
        run(scenario, number, null);
    }

    /** Even numbers run on the real log. */
    static void run(Scenario scenario, long number, PrintStream trace) {
        SkippedSlots run = new SkippedSlots(scenario, number, trace);
        run.machines.forEach(machine -> machine.disk().calm());
        run.simulation.runScript(run::script);
    }

    private Void script() {
        Client client = simulation.addClient();
        client.onlyPing();
        client.moveTo(1); // any other server would report the session through the log
        simulation.network().setDistance(3, 10 * MILLI);
        await("a standby", () -> isViewOf(first, second) && client.isConnected());
        runFor(2 * SECOND + world.some(SECOND));
        sessionId = client.sessionId();
        viewId = first.disk().installed.viewId();
        if (scenario.compareTo(Scenario.SKIPPED_BEFORE_THE_ANNOUNCEMENT) <= 0) {
            restore(skipSlot());
            requireWait();
        } else {
            restore(skipNothing());
            interrupt();
            requireAllWrites();
        }
        return null;
    }

    /** Returns the snapshots of the members. That of server 2 has a slot that server 1 never received. */
    private List<Runnable> skipSlot() {
        standby.kill(false);
        Runnable ofFirst = first.directory().snapshot();
        simulation.network().cut(2, 1);
        create(second);
        Position skipped = endOf(second);
        do {
            create(first);
        } while (paths.size() < CREATES);
        runFor(20 * MILLI);
        Runnable ofSecond = second.directory().snapshot();
        second.kill(false);
        simulation.network().heal();
        changeViewTwice(first, second);

        standby.overrides.checkpointNanos = scenario == Scenario.SKIPPED_IN_COPY ? 60 * SECOND : 0;
        if (scenario == Scenario.SKIPPED_BEFORE_THE_ANNOUNCEMENT) {
            feedBeforeAnnouncement(skipped);
        }
        standby.start();
        await("a skip", () -> standby.replica().status().applied().compareTo(skipped) > 0);
        first.kill(false);
        second.kill(false);
        runFor(2 * SECOND);
        require(standby.disk().copy.upTo().viewId() == viewId, "the standby has reached the next view");
        return List.of(ofFirst, ofSecond);
    }

    /** Members repeat an announcement only after a while. That is a race, so the standby's start is tried again. */
    private void feedBeforeAnnouncement(Position skipped) {
        Network network = simulation.network();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Runnable before = standby.directory().snapshot();
            network.setDistance(3, 10 * MILLI);
            standby.start();
            await(
                    "a status",
                    () -> first.replica().status().hears(3)
                            && second.replica().status().hears(3));
            runFor(5 * MILLI);
            network.setDistance(3, 0);
            network.breakLink(1, 3);
            network.breakLink(2, 3);
            await("a skip", () -> standby.replica().status().applied().compareTo(skipped) > 0);
            if (standby.replica().status().decided().viewId() == viewId) {
                return;
            }
            standby.kill(false);
            before.run();
            runFor(SECOND);
        }
    }

    /** Returns all snapshots. The standby's copy of the log is ahead of its checkpoint, and server 2 has most. */
    private List<Runnable> skipNothing() {
        standby.overrides.checkpointNanos = 60 * SECOND;
        for (int i = 0; i < 3; i++) {
            createAndApply(first);
        }
        runFor(100 * MILLI);
        Runnable ofFirst = first.directory().snapshot();
        Runnable ofStandby = standby.directory().snapshot();
        standby.overrides.checkpointNanos = 0;
        while (paths.size() < CREATES) {
            createAndApply(first);
        }
        createAndApply(second);
        second.kill(false);
        standby.kill(false);
        changeViewTwice(first, standby);

        first.disk().stick(true); // neither can read its log, so server 2 is not fed
        standby.disk().stick(true);
        second.start();
        await("the last view on server 2", () -> knowsLaterViews(second));
        return List.of(ofFirst, second.directory().snapshot(), ofStandby);
    }

    private void changeViewTwice(Machine staying, Machine restarting) {
        simulation.network().setDistance(3, 0);
        for (int i = 0; i < 2; i++) {
            long before = staying.disk().installed.viewId();
            restarting.kill(false);
            restarting.start();
            await("a new view", () -> staying.disk().installed.viewId() > before && isViewOf(staying, restarting));
        }
    }

    private void restore(List<Runnable> snapshots) {
        machines.forEach(machine -> machine.kill(false));
        snapshots.forEach(Runnable::run);
        simulation.beginAfterRestore(Set.of());
        standby.overrides.checkpointNanos = 0;
        machines.forEach(machine -> machine.overrides.options = SkippedSlots::withEarlyCheckpoints);
    }

    /** If the standby's state has begun the next view, the restore continues from it instead. */
    private void requireWait() {
        machines.forEach(Machine::start);
        await("an outcome of the restore", () -> asksForRecovery() || simulation.doAllServe());
        if (!asksForRecovery()) {
            simulation.finish(); // reports different trees
            require(!Checker.exists(first.state(), paths.get(0)), "the restore has brought back the skipped slot");
        }
    }

    private void interrupt() {
        second.start();
        standby.start();
        if (scenario == Scenario.RESTARTED_WHILE_WAITING) {
            await("the last view on the standby", () -> knowsLaterViews(standby));
            standby.kill(false);
        } else if (scenario == Scenario.KILLED_WHILE_REPLAYING) {
            first.start();
            await("a checkpoint during the replay", this::hasCheckpointInDoubt);
            standby.kill(false);
        } else {
            crashAtRandom();
        }
        machines.forEach(Machine::start);
    }

    /** Each crash follows a change on a disk, because a restore takes only milliseconds between its pauses. */
    private void crashAtRandom() {
        for (int crashes = 1 + world.random().nextInt(5); crashes > 0; crashes--) {
            machines.forEach(Machine::start);
            for (int changes = world.random().nextInt(25); changes > 0; changes--) {
                List<List<Object>> before = describeDisks();
                world.runTo(() -> !describeDisks().equals(before), 2 * SECOND);
            }
            boolean losesPower = world.oneIn(2);
            machines.stream().filter(machine -> world.oneIn(2)).forEach(machine -> machine.kill(losesPower));
        }
    }

    private List<List<Object>> describeDisks() {
        return machines.stream().map(Machine::describeDisk).toList();
    }

    private void requireAllWrites() {
        await("an outcome of the restore", () -> asksForRecovery() || simulation.doAllServe());
        require(!asksForRecovery(), "the restore waits although nothing was skipped");
        runFor(SECOND);
        for (Machine machine : machines) {
            require(!machine.directory().hasOtherHistory(), "server %d has moved its data aside", machine.serverId());
            require(
                    paths.stream().allMatch(path -> Checker.exists(machine.state(), path)),
                    "a create is lost on server %d",
                    machine.serverId());
        }
        simulation.finish();
    }

    private boolean hasCheckpointInDoubt() {
        AppliedSlots state = Positions.slotsOf(standby.stored().mark());
        ViewRecord view = standby.disk().installed;
        return view.isRestore() && state.viewId() == viewId && state.mayHaveSkippedSlotOf(view.trim());
    }

    private boolean knowsLaterViews(Machine machine) {
        LogDisk disk = machine.disk();
        return disk.acceptor != null && disk.acceptor.previous().viewId() >= viewId + 2;
    }

    private boolean asksForRecovery() {
        return machines.stream()
                .anyMatch(machine -> machine.isUp()
                        && machine.replica().status().report().cause().contains("fits the newest log"));
    }

    private void createAndApply(Machine machine) {
        String path = create(machine);
        await(path, () -> machines.stream().allMatch(each -> Checker.exists(each.state(), path)));
    }

    /** Returns the path once that server has appended the create. */
    private String create(Machine machine) {
        String path = "/created" + paths.size();
        paths.add(path);
        byte[] body = new JuteWriter()
                .writeString(path)
                .writeBuffer(new byte[ZNODE_BYTES])
                .writeAcls(AclList.OPEN.entries())
                .writeInt(0)
                .toByteArray();
        byte[] ids = Identities.NONE.encoded();
        int attach = machine.state().attach(sessionId);
        Position before = endOf(machine);
        machine.process()
                .execute(() -> machine.replica()
                        .requests()
                        .submit(reply -> {}, OpCode.CREATE, sessionId, attach, 0, ids, body, 0, body.length));
        await("a slot with " + path, () -> endOf(machine).compareTo(before) > 0);
        return path;
    }

    private static Position endOf(Machine machine) {
        var order = machine.disk().order();
        return order.isEmpty() ? Position.START : order.lastKey();
    }

    private static boolean isViewOf(Machine one, Machine other) {
        ViewRecord view = one.replica().status().view();
        return view != null
                && view.members().size() == 2
                && view.equals(other.replica().status().view());
    }

    private static ReplicaOptions withEarlyCheckpoints(ReplicaOptions usual) {
        return new ReplicaOptions(
                usual.policy(),
                usual.maxUnsyncedBytes(),
                usual.checkpointMillis(),
                ZNODE_BYTES,
                usual.logKeptBytes(),
                usual.outstandingMax(),
                usual.zxidsPerView(),
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                usual.heapBytes());
    }

    private void await(String what, BooleanSupplier condition) {
        require(world.runTo(condition, 60 * SECOND), "timed out waiting for %s%n%s", what, simulation);
    }

    private void runFor(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
