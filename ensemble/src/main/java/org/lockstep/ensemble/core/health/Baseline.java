package org.lockstep.ensemble.core.health;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.LagOptions;

/**
 * How the members that would remain without a voter behave, and the limits that follow for that voter. Moving it to
 * standby gains nothing unless it is much worse than they are.
 *
 * @param viewChangeNanos for how long a view change would stop writes
 * @param usualDelayNanos a delay that they cause about every few seconds
 * @param hiccupNanos a rarer delay that keeps coming, such as a garbage collection
 * @param longestDelayNanos their longest delay in the last minute or so
 * @param roundTripNanos {@link #UNKNOWN} if it has not been measured, or there is no third member
 */
@NullMarked
public record Baseline(
        EnsembleOptions options,
        long viewChangeNanos,
        long usualDelayNanos,
        long hiccupNanos,
        long longestDelayNanos,
        long harmNanos,
        long roundTripNanos) {
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** No shorter delay is worth a view change. */
    public static final long NOTICEABLE_NANOS = 25_000_000;

    /** A healthy voter answers pings at least this often. */
    public static final long USUAL_SILENCE_NANOS = 30_000_000;

    public static final int TIMEOUT_PER_USUAL_DELAY = 4;

    private static final int TIMEOUT_PER_HICCUP = 8;
    private static final int HARM_FACTOR = 2;
    private static final int DISTANT_FACTOR = 3;
    private static final long DISTANT_MARGIN_NANOS = 5_000_000;

    public Baseline {
        hiccupNanos = hiccupNanos < NOTICEABLE_NANOS ? 0 : hiccupNanos;
    }

    /** How long a member may be silent while a write waits. */
    public long lagTimeoutNanos() {
        if (options.lag().timeoutNanos() != LagOptions.MEASURED) {
            return shortestTimeoutNanos();
        }
        long timeout = Math.max(shortestTimeoutNanos(), TIMEOUT_PER_HICCUP * hiccupNanos);
        return Math.min(timeout, options.failureTimeoutNanos());
    }

    /** The lag timeout without regard to hiccups. */
    private long shortestTimeoutNanos() {
        long configured = options.lag().timeoutNanos();
        if (configured != LagOptions.MEASURED) {
            return configured == LagOptions.DISABLED ? options.failureTimeoutNanos() : configured;
        }
        long floor = NOTICEABLE_NANOS + Math.min(NOTICEABLE_NANOS, longestDelayNanos);
        long timeout = Math.max(floor, TIMEOUT_PER_USUAL_DELAY * usualDelayNanos);
        return Math.min(Math.max(timeout, viewChangeNanos), options.failureTimeoutNanos());
    }

    /** How long a voter outside the view may be silent and still count as healthy. */
    public long silenceLimitNanos() {
        return USUAL_SILENCE_NANOS + shortestTimeoutNanos();
    }

    boolean isViewChangeCostly() {
        return viewChangeNanos > options.failureTimeoutNanos();
    }

    long harmLimitNanos() {
        return Math.max(HARM_FACTOR * Math.max(shortestTimeoutNanos(), viewChangeNanos), lagTimeoutNanos())
                + HARM_FACTOR * harmNanos;
    }

    /** Under overload a queue may never empty, so a round trip must also exceed the others' delays. */
    long roundTripLimitNanos() {
        return roundTripNanos == UNKNOWN
                ? UNKNOWN
                : DISTANT_FACTOR * roundTripNanos + DISTANT_MARGIN_NANOS + Math.max(usualDelayNanos, hiccupNanos);
    }
}
