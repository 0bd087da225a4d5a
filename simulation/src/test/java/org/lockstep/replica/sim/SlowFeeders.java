package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;

/** A standby needs the log from members whose fsyncs take longer than the failure timeout. Reads wait behind those. */
final class SlowFeeders {
    private static final long FSYNC_NANOS = 1500 * MILLI;
    private static final long CATCH_UP_NANOS = 60 * SECOND;

    enum Scenario {
        SLOW_DISKS,
        /** One member's disk also hangs, so writes wait for the standby. */
        A_HUNG_DISK
    }

    private SlowFeeders() {}

    static void run(Scenario scenario, long number) {
        FsyncPolicy policy = FsyncPolicy.values()[(int) (number % FsyncPolicy.values().length)];
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, policy), null);
        simulation.runScript(() -> {
            WriteProbe probe = new WriteProbe(simulation);
            probe.requireWrites(SECOND, 7 * SECOND); // the lag timeout starts long
            Machine standby = simulation.machine(3);
            standby.standStill(25 * SECOND);
            probe.requireWrites(SECOND, 2 * SECOND);
            IntStream.of(1, 2).forEach(id -> simulation.machine(id).setFsyncNanos(FSYNC_NANOS));
            probe.requireWrites(CATCH_UP_NANOS, 3 * SECOND);
            long viewId = simulation.machine(2).replica().status().applied().viewId();

            simulation.machine(1).disk().stick(scenario == Scenario.A_HUNG_DISK);

            probe.requireWrites(CATCH_UP_NANOS, 3 * CATCH_UP_NANOS); // rule P9 delays the admission
            require(standby.replica().status().applied().viewId() > viewId, "the standby stays out%n%s", simulation);
            return null;
        });
    }

    /** Both members' disks hang until the standby is at its most patient. Then only one recovers. */
    static void runWithOneRecovery(int recoveredId, long number) {
        Simulation simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE), null);
        simulation.runScript(() -> {
            WriteProbe probe = new WriteProbe(simulation);
            probe.requireWrites(SECOND, 7 * SECOND);
            simulation.machine(3).standStill(25 * SECOND);
            probe.requireWrites(SECOND, 23 * SECOND);
            IntStream.of(1, 2).forEach(id -> simulation.machine(id).disk().stick(true));
            simulation.world().runUntil(simulation.world().now() + 20 * SECOND);
            probe.stop();

            simulation.machine(recoveredId).disk().stick(false);

            new WriteProbe(simulation).requireWrites(Timeouts.DEFAULTS.slowNanos() + 2 * SECOND, 10 * SECOND);
            return null;
        });
    }
}
