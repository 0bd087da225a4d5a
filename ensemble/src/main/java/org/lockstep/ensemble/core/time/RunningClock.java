package org.lockstep.ensemble.core.time;

import org.jspecify.annotations.NullMarked;

/**
 * Real time without the pauses of this process. Others could not be heard during a pause, so their silence is measured
 * by this clock. It never runs faster than real time: it can prove that a time has passed, but not that it has not.
 */
@NullMarked
public final class RunningClock {
    private long advancedAt;
    private long pausedNanos;

    /** The clock equals real time until the first pause. */
    public RunningClock(long realNanos) {
        advancedAt = realNanos;
    }

    /** Moves on to {@code realNanos}, but by {@code stepNanosMax} at most. Returns the rest, which was a pause. */
    public long advance(long realNanos, long stepNanosMax) {
        long step = Math.max(0, realNanos - advancedAt);
        long pause = Math.max(0, step - stepNanosMax);
        advancedAt += step;
        pausedNanos += pause;
        return pause;
    }

    /** The time of the last {@link #advance}. */
    public long now() {
        return at(advancedAt);
    }

    /** The time at {@code realNanos}, assuming no pause since the last {@link #advance}. */
    public long at(long realNanos) {
        return realNanos - pausedNanos;
    }
}
