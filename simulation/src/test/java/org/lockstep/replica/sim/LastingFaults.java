package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.SplittableRandom;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A run whose faults last while liveness is checked. One server is slow or distant, or all disks are slow. That server
 * pauses once, which may move it to standby, and then as many others fail as the ensemble can bear. Writes must
 * complete throughout. Some runs then lose the majority, and no server may claim to serve.
 */
final class LastingFaults {
    private static final int FSYNCS_PER_GAP = 14;
    private static final int ROUND_TRIPS_PER_GAP = 10;
    private static final int FAILURE_TIMEOUTS_PER_GAP = 3;

    private enum Fault {
        KILL,
        POWER_LOSS,
        PLANNED_STOP,
        FREEZE,
        ISOLATION,
        HUNG_DISK
    }

    private final SplittableRandom random;
    private final int voters;
    private final int slow;
    private final long fsyncNanos;
    private final long roundTripNanos;
    private final Fault fault;
    private final Simulation simulation;
    private final World world;
    private final Timeouts timeouts;
    private boolean isInflicted;
    private boolean hitsViewChange;

    LastingFaults(long number, PrintStream trace) {
        random = new SplittableRandom(number * 0x9E3779B97F4A7C15L + 11);
        voters = random.nextInt(3) == 0 ? 5 : 3;
        slow = 1 + random.nextInt(voters);
        fsyncNanos = Timeouts.logUniform(random, random.nextBoolean() ? MILLI / 10 : 100 * MILLI, 3 * SECOND);
        fault = Fault.values()[random.nextInt(Fault.values().length)];
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(3)];
        SimConfig config = SimConfig.scripted(number, voters, policy, 3, 500 * MILLI);
        timeouts = Timeouts.of(config);
        // A server whose round trip is near the failure timeout cannot be told from a dead one.
        long roundTripMax = Math.min(300 * MILLI, timeouts.failureNanos() / 3);
        roundTripNanos = random.nextBoolean() ? 0 : random.nextLong(roundTripMax);
        simulation = new Simulation(config, trace);
        simulation.settings().stayAtLevelOf(number);
        world = simulation.world();
    }

    /** The last voter is the slow one. */
    private LastingFaults(SimConfig config, Fault fault, long fsyncNanos, long roundTripNanos) {
        this.fault = fault;
        this.fsyncNanos = fsyncNanos;
        this.roundTripNanos = roundTripNanos;
        random = new SplittableRandom(config.seed());
        voters = config.voters();
        slow = voters;
        timeouts = Timeouts.of(config);
        simulation = new Simulation(config, null);
        world = simulation.world();
    }

    static void deathAmongSlowDisks(long number) {
        SimConfig impatient =
                SimConfig.withTimeouts(each -> each.failureNanos() < 500 * MILLI, number, 3, 0, FsyncPolicy.NO_SYNC);
        new LastingFaults(impatient, Fault.KILL, 3 * SECOND, 0).runWithoutPause(1, 2, 3);
    }

    static void deathBesideASlowSpare(long number) {
        new LastingFaults(usual(number), Fault.KILL, 3 * SECOND, 40 * MILLI).runWithoutPause(3);
    }

    static void hungDiskBesideASpare(long number) {
        new LastingFaults(usual(number), Fault.HUNG_DISK, 0, 20 * MILLI).runWithoutPause();
    }

    static void majorityWithABlankDisk(long number) {
        LastingFaults faults = new LastingFaults(usual(number), Fault.KILL, 0, 0);
        faults.simulation.runScript(() -> {
            faults.loseMajority();
            return null;
        });
    }

    private static SimConfig usual(long number) {
        return SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE);
    }

    /** If there is a round trip, the fault waits until that has moved the slow server to standby. */
    private void runWithoutPause(int... slowDiskIds) {
        simulation.runScript(() -> {
            WriteProbe probe = new WriteProbe(simulation);
            simulation.network().setDistance(slow, roundTripNanos / 2);
            require(
                    roundTripNanos == 0 || world.runTo(() -> simulation.demotions() > 0, 60 * SECOND),
                    "the distant server stays in the view");
            for (int id : slowDiskIds) {
                simulation.machine(id).setFsyncNanos(fsyncNanos);
            }
            probe.requireWrites(gapNanos(fsyncNanos), 8 * SECOND);
            inflict(simulation.machine(1));
            probe.requireWrites(gapNanos(fsyncNanos), SECOND + 4 * fsyncNanos);
            return null;
        });
    }

    /** Returns the longest gap between two writes, as a share of its bound. */
    double run() {
        return simulation.runScript(this::script);
    }

    private double script() {
        for (int i = 0; i < voters; i++) {
            simulation.addClient().onlyPing();
        }
        world.runUntil(world.now() + 7 * SECOND); // the lag timeout starts long
        WriteProbe probe = new WriteProbe(simulation);

        boolean allAreSlow = random.nextBoolean();
        // Until others fail, the fastest majority does without a slow disk, unless the lag timeout is off.
        long gapNanos = gapNanos(allAreSlow || !timeouts.lag().isEnabled() ? fsyncNanos : 0);
        for (int id = 1; id <= voters; id++) {
            if (allAreSlow || id == slow) {
                simulation.machine(id).setFsyncNanos(fsyncNanos);
            }
        }
        simulation.network().setDistance(slow, roundTripNanos / 2);
        probe.requireWrites(gapNanos, random.nextLong(SECOND + 8 * fsyncNanos));
        simulation.machine(slow).standStill(random.nextLong(2 * timeouts.failureNanos()));
        probe.requireWrites(gapNanos, random.nextLong(3 * timeouts.failureNanos() + 12 * fsyncNanos));
        for (int i = 0; i < voters / 2; i++) {
            inflict(simulation.machine(1 + (slow + i) % voters));
        }
        gapNanos = gapNanos(fsyncNanos);
        probe.requireWrites(gapNanos, 2 * timeouts.failureNanos() + 4 * fsyncNanos + 4 * SECOND);
        probe.stop();

        repair();
        simulation.finish();
        if (random.nextInt(4) == 0) {
            loseMajority();
        }
        return (double) probe.longestGapNanos() / gapNanos;
    }

    /** The time to notice a fault, and then the fsyncs and round trips of the slowest server that is needed. */
    private long gapNanos(long neededFsyncNanos) {
        long noticeNanos = FAILURE_TIMEOUTS_PER_GAP * timeouts.failureNanos() + SECOND;
        if (fault == Fault.HUNG_DISK && isInflicted) {
            // A measured lag timeout is at least the five fsyncs of a view change.
            long lagNanos = timeouts.lag().timeoutNanos() == LagOptions.MEASURED
                    ? Math.min(timeouts.failureNanos(), 5 * neededFsyncNanos)
                    : timeouts.lag().timeoutNanos();
            // A member that is installing a view gets the slow timeout.
            // So do two hung disks under a non-durable policy. One member may not hold up the next slot yet, and does
            // not report the other, whose disk is no slower than its own. Rule D3 then leaves that one to H4.
            boolean excuseEachOther = voters > 3 && simulation.config().policy().isLazy();
            boolean isLag = timeouts.lag().isEnabled() && !hitsViewChange;
            long lagLimitNanos = excuseEachOther ? Math.max(4 * lagNanos, timeouts.slowNanos()) : 4 * lagNanos;
            noticeNanos += isLag ? lagLimitNanos : timeouts.slowNanos();
        }
        return noticeNanos + FSYNCS_PER_GAP * neededFsyncNanos + ROUND_TRIPS_PER_GAP * roundTripNanos;
    }

    private void inflict(Machine machine) {
        world.trace(machine.serverId(), "fault " + fault, 0);
        isInflicted = true;
        hitsViewChange |= machine.isUp() && machine.replica().status().member().isChangingView();
        switch (fault) {
            case KILL -> machine.kill(false);
            case POWER_LOSS -> machine.kill(true);
            case PLANNED_STOP -> machine.stop(() -> {});
            case FREEZE -> machine.standStill(3600 * SECOND);
            case HUNG_DISK -> machine.disk().stick(true);
            default -> simulation.network().isolate(machine.serverId());
        }
    }

    private void repair() {
        simulation.network().heal();
        simulation.network().setDistance(slow, 0);
        for (int id = 1; id <= voters; id++) {
            Machine machine = simulation.machine(id);
            machine.setFsyncNanos(0);
            machine.disk().stick(false);
            machine.kill(false);
            world.after(SECOND, machine::start);
        }
    }

    /** A majority of the processes runs, but one of them on a blank disk. */
    private void loseMajority() {
        for (int id = voters / 2 + 1; id <= voters; id++) {
            simulation.machine(id).kill(false);
        }
        simulation.machine(voters).loseDisk(true);
        simulation.machine(voters).start();

        world.runUntil(world.now() + 3 * timeouts.failureNanos());

        for (int id = 1; id <= voters; id++) {
            SimFrontend frontend = simulation.machine(id).frontend();
            require(frontend == null || !frontend.isServing(), "server %d serves without a majority", id);
        }
    }

    @Override
    public String toString() {
        return "%d voters, %s, fsyncs of %d ms, round trips of %d ms, %s"
                .formatted(voters, fault, fsyncNanos / MILLI, roundTripNanos / MILLI, timeouts);
    }
}
