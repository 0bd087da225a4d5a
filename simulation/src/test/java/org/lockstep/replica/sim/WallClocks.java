package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/**
 * Sets the machines' wall clocks, and checks that znode times follow the median of the voters'. In half of the runs one
 * machine's clock is minutes off from the start, and jumps again and again.
 */
final class WallClocks {
    static final long EPOCH_MILLIS = 1_700_000_000_000L;

    /** A server may accept a time that it has measured only to within a second. */
    private static final long TOLERANCE_MILLIS = 1500;
    /** Some round trips of the slowest network, and the delays of a slow server. */
    private static final long SETTLED_MILLIS = 250;

    private static final long JUMP_NANOS_MAX = 600 * World.SECOND;

    private final Simulation simulation;
    private final World world;
    private final SimConfig config;
    private final SplittableRandom random;
    /** The extremes of each voter's error so far. */
    private final long[] slowestNanos;

    private final long[] fastestNanos;
    private boolean hasStepped;

    WallClocks(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world();
        config = simulation.config();
        random = new SplittableRandom(config.seed());
        slowestNanos = new long[config.voters()];
        fastestNanos = new long[config.voters()];
    }

    void start() {
        if (random.nextBoolean()) {
            jump(simulation.machine(1 + random.nextInt(config.servers())));
        }
    }

    private void jump(Machine machine) {
        if (world.now() < config.calmNanos()) {
            step(machine, random.nextLong(-JUMP_NANOS_MAX, JUMP_NANOS_MAX) - machine.wallNanos());
            world.after(random.nextLong(config.calmNanos()), () -> jump(machine));
        }
    }

    void step(Machine machine, long byNanos) {
        world.trace(machine.serverId(), "steps its wall clock", byNanos / World.MILLI);
        hasStepped = true;
        machine.setClock(byNanos);
        if (machine.serverId() <= config.voters()) {
            int index = machine.serverId() - 1;
            slowestNanos[index] = Math.min(slowestNanos[index], machine.wallNanos());
            fastestNanos[index] = Math.max(fastestNanos[index], machine.wallNanos());
        }
    }

    /** Returns the check for the mtime of a write that is sent now. A server that has to guess promises nothing. */
    LongConsumer writeBegins(Machine machine) {
        if (!machine.isUp() || !machine.replica().clock().isAgreed()) {
            return mtime -> {};
        }
        long sentNanos = world.now();
        return mtime -> {
            if (hasStepped && config.changesMembership()) {
                return; // the bounds on the median hold only for fixed voters
            }
            long earliest = EPOCH_MILLIS + (sentNanos + median(slowestNanos)) / World.MILLI;
            long latest = EPOCH_MILLIS + (world.now() + median(fastestNanos)) / World.MILLI;
            long error = mtime - Math.max(earliest, Math.min(latest, mtime));
            require(
                    Math.abs(error) <= TOLERANCE_MILLIS,
                    "a write through server %d has an mtime that is %d ms off",
                    machine.serverId(),
                    error);
        };
    }

    private static long median(long[] values) {
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    /** After the faults, servers that all reach each other have the same time, and none has to guess it. */
    void requireOneTime(List<Machine> machines) {
        if (config.lasting() != SimConfig.Lasting.NOTHING) {
            return;
        }
        LongSummaryStatistics times = new LongSummaryStatistics();
        for (Machine machine : machines) {
            require(machine.replica().clock().isAgreed(), "server %d still guesses the time", machine.serverId());
            times.accept(machine.replica().clock().timeMillis());
        }
        long spread = times.getMax() - times.getMin();
        require(spread <= SETTLED_MILLIS, "the servers' times differ by %d ms", spread);
    }
}
