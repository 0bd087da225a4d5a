package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.settings.ReplicaOptions;

/** A lightly loaded member with the default schedule, beside two that write a checkpoint every second. */
final class PostponedCheckpoints {
    /** Together they exceed what may be postponed. */
    private static final int LARGE_WRITES = 10;

    enum Scenario {
        LIGHT_LOAD(PostponedCheckpoints::lightLoad),
        MUCH_LOG(PostponedCheckpoints::muchLog),
        LARGE_DELETES(PostponedCheckpoints::largeDeletes),
        CRASH(PostponedCheckpoints::crash),
        POWER_LOSS(PostponedCheckpoints::powerLoss),
        NEW_VIEW(PostponedCheckpoints::newView);

        private final Consumer<PostponedCheckpoints> script;

        Scenario(Consumer<PostponedCheckpoints> script) {
            this.script = script;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final LeakingClient client;
    private final Machine quiet;

    private PostponedCheckpoints(long number) {
        FsyncPolicy policy = number % 2 == 1 ? FsyncPolicy.DURABLE : FsyncPolicy.WRITE_BARRIER;
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, policy), null);
        world = simulation.world();
        client = new LeakingClient(simulation);
        quiet = simulation.machine(3);
        simulation.machine(1).overrides.options = usual -> withInterval(1000, usual);
        simulation.machine(2).overrides.options = usual -> withInterval(1000, usual);
        quiet.overrides.options = usual -> withInterval(ReplicaOptions.CHECKPOINTS_AS_NEEDED, usual);
    }

    static void run(Scenario scenario, long number) {
        PostponedCheckpoints run = new PostponedCheckpoints(number);
        if (scenario == Scenario.POWER_LOSS) {
            run.machines().forEach(machine -> machine.overrides.options = run.quiet.overrides.options);
        }
        run.simulation.runScript(() -> {
            run.trickle(run.quiet, 3);
            scenario.script.accept(run);
            run.simulation.finish();
            return null;
        });
    }

    private void lightLoad() {
        require(trickle(simulation.machine(1), 10) >= 9, "an explicit interval is not kept");
        int checkpoints = trickle(quiet, 120);
        require(checkpoints <= 2, "a light load causes %d checkpoints", checkpoints);
        require(checkpoints == 2, "a write stays out of the checkpoints for over a minute");
    }

    private void muchLog() {
        require(client.create(), "a create fails");
        requireCheckpointAfter(client::overwrite, "much log");
    }

    private void largeDeletes() {
        requireCheckpointAfter(client::create, "large creates");
        quiet.process().execute(quiet.replica()::checkpoint);
        world.runUntil(world.now() + SECOND);
        requireCheckpointAfter(client::delete, "large deletes");
    }

    private void requireCheckpointAfter(Runnable write, String what) {
        Position before = checkpointOf(quiet);
        IntStream.range(0, LARGE_WRITES).forEach(i -> write.run());
        require(world.runTo(() -> !checkpointOf(quiet).equals(before), 2 * SECOND), "no checkpoint follows %s", what);
    }

    private void crash() {
        trickle(quiet, 280);
        quiet.kill(true);
        trickle(quiet, 3);
        quiet.start();
        simulation.awaitWhole();
        require(quiet.copies() == 0, "a short crash costs a state transfer");
    }

    /** Here all three postpone, so only their logs have the last writes. */
    private void powerLoss() {
        IntStream.range(0, 3).forEach(i -> require(client.create(), "a create fails"));
        require(trickle(quiet, 10) == 0, "the checkpoint is not postponed");
        machines().forEach(machine -> machine.kill(true));
        machines().forEach(Machine::start);
        simulation.awaitWhole();
        for (Machine machine : machines()) {
            require(machine.state().approximateDataSize() >= client.leakedBytes(), "a power loss destroys writes");
        }
    }

    private List<Machine> machines() {
        return IntStream.rangeClosed(1, 3).mapToObj(simulation::machine).toList();
    }

    private void newView() {
        simulation.machine(2).kill(false);
        trickle(quiet, 5);
        require(
                checkpointOf(quiet).viewId() == quiet.replica().status().view().viewId(),
                "the checkpoint stays in the old view");
        simulation.machine(2).start();
    }

    /** Writes twice a second, and returns how many checkpoints {@code watched} has written meanwhile. */
    private int trickle(Machine watched, int seconds) {
        int checkpoints = 0;
        for (int i = 0; i < 2 * seconds; i++) {
            Position before = checkpointOf(watched);
            long endNanos = world.now() + SECOND / 2;
            client.register();
            world.runUntil(Math.max(endNanos, world.now()));
            checkpoints += checkpointOf(watched).equals(before) ? 0 : 1;
        }
        return checkpoints;
    }

    private static Position checkpointOf(Machine machine) {
        return Positions.ofMark(machine.stored().mark());
    }

    private static ReplicaOptions withInterval(long millis, ReplicaOptions usual) {
        return new ReplicaOptions(
                usual.policy(),
                usual.maxUnsyncedBytes(),
                millis,
                usual.checkpointBytes(),
                1 << 30,
                usual.outstandingMax(),
                usual.zxidsPerView(),
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                usual.heapBytes());
    }
}
