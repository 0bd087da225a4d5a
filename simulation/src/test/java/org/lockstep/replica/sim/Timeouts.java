package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;

import java.util.SplittableRandom;
import org.lockstep.ensemble.core.LagOptions;

/** The timeouts that a run's servers are configured with. */
record Timeouts(long heartbeatNanos, long failureNanos, long slowNanos, long patienceNanos, LagOptions lag) {
    /** The seeds from here on draw their timeouts. */
    static final long FIRST_DRAWN_SEED = 200_000_000;

    static final Timeouts DEFAULTS = new Timeouts(50 * MILLI, 1000 * MILLI, 5000 * MILLI, 500 * MILLI, LagOptions.AUTO);

    static Timeouts of(SimConfig config) {
        if (config.seed() >= FIRST_DRAWN_SEED) {
            return drawn(new SplittableRandom(~config.seed()));
        }
        LagOptions lag = config.hasStandby() ? new LagOptions(50 * MILLI, false) : LagOptions.OFF;
        return new Timeouts(50 * MILLI, 400 * MILLI, (config.hasLongLags() ? 4000 : 1500) * MILLI, 300 * MILLI, lag);
    }

    /** Half of the runs use the server's defaults. */
    private static Timeouts drawn(SplittableRandom random) {
        if (random.nextBoolean()) {
            return DEFAULTS;
        }
        long failureNanos = logUniform(random, 400 * MILLI, 10_000 * MILLI);
        long heartbeatNanos = logUniform(random, 25 * MILLI, failureNanos / 8);
        LagOptions lag = switch (random.nextInt(4)) {
            case 0 -> LagOptions.OFF;
            case 1 -> new LagOptions(logUniform(random, 50 * MILLI, failureNanos), false);
            default -> LagOptions.AUTO;
        };
        long slowNanos = logUniform(random, 1000 * MILLI, 30_000 * MILLI);
        return new Timeouts(heartbeatNanos, failureNanos, slowNanos, failureNanos / 2, lag);
    }

    static long logUniform(SplittableRandom random, long from, long to) {
        return (long) (from * Math.pow((double) to / from, random.nextDouble()));
    }
}
