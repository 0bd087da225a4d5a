package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;

/** Server 3 has been away, and its copy of another server's state is late. */
final class LateStateCopy {
    /** Less than the time after which a stalled copy is given up. */
    private static final long COPY_NANOS = 8 * SECOND;

    private LateStateCopy() {}

    /** Its sender keeps running, but never finishes. */
    static void runWithStalledSender(long number) {
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE), null);
        simulation.machine(1).overrides.options = usual -> trimmingEvery(500, usual);
        simulation.machine(2).overrides.options = usual -> trimmingEvery(500, usual);
        simulation.runScript(() -> {
            World world = simulation.world();
            writeWithoutThird(simulation);
            simulation.network().setStateCopyNanos(3600 * SECOND);
            simulation.machine(3).start();
            world.runUntil(world.now() + 2 * SECOND);
            simulation.network().setStateCopyNanos(0);
            require(world.runTo(simulation::isWhole, 15 * SECOND), "a stalled copy is never given up");
            simulation.finish();
            return null;
        });
    }

    /**
     * In a full-cluster restart, it copies the state of server 1, whose log is short. The others go on without it, and
     * it catches up from the longer log of server 2. The copy arrives once it is a member again.
     */
    static void run(long number) {
        SimConfig config = SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE);
        Simulation simulation = new Simulation(config, null);
        simulation.machine(1).overrides.options = usual -> trimmingEvery(500, usual);
        simulation.machine(2).overrides.options = usual -> trimmingEvery(3_600_000, usual);
        simulation.runScript(() -> script(simulation));
    }

    private static Void script(Simulation simulation) {
        World world = simulation.world();
        List<Machine> machines = List.of(simulation.machine(1), simulation.machine(2), simulation.machine(3));
        Machine late = simulation.machine(3);
        writeWithoutThird(simulation);
        world.runUntil(world.now() + 200 * MILLI);

        simulation.network().setStateCopyNanos(COPY_NANOS);
        machines.forEach(machine -> machine.kill(false));
        machines.forEach(Machine::start);
        require(world.runTo(simulation::isWhole, 3 * COPY_NANOS), "the restart does not end%n%s", simulation);
        MemberId member = late.replica().status().view().memberOn(3);
        world.runUntil(world.now() + COPY_NANOS);
        require(
                simulation.machine(1).replica().status().view().members().contains(member),
                "a member starts over with an outdated copy");
        simulation.finish();
        return null;
    }

    private static void writeWithoutThird(Simulation simulation) {
        simulation.machine(3).kill(false);
        WriteProbe writes = new WriteProbe(simulation);
        writes.requireWrites(3 * SECOND, 5 * SECOND);
        writes.stop();
    }

    private static ReplicaOptions trimmingEvery(int millis, ReplicaOptions usual) {
        return new ReplicaOptions(
                usual.policy(),
                usual.maxUnsyncedBytes(),
                millis,
                usual.checkpointBytes(),
                1,
                usual.outstandingMax(),
                usual.zxidsPerView(),
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                usual.heapBytes());
    }
}
