package org.lockstep.ensemble.core.time;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Measures how long something has been waited for without progress. One thread drives it, and any may read it. */
@NullMarked
public final class StallTimer {
    private static final long STOPPED = Long.MAX_VALUE;

    private final LongSupplier clock;
    private volatile long since = STOPPED;
    private long mark;

    /** Nothing is waited for yet. */
    public StallTimer(LongSupplier clock) {
        this.clock = clock;
    }

    /** A new wait begins now. */
    public StallTimer restart() {
        since = clock.getAsLong();
        return this;
    }

    /** Begins, continues or ends the wait. */
    public void setWaiting(boolean waiting) {
        if (waiting != isWaiting()) {
            since = waiting ? clock.getAsLong() : STOPPED;
        }
    }

    /** Restarts the wait if this counter has changed. It begins at 0. */
    public void watch(long counter) {
        if (counter != mark) {
            mark = counter;
            restart();
        }
    }

    /** The same, but it also restarts while nothing is {@code due}. Returns {@link #nanos}. */
    public long watch(long counter, boolean due) {
        watch(counter);
        return due ? nanos() : restart().nanos();
    }

    /** There was progress that long ago. */
    public void limitTo(long nanos) {
        since = Math.max(since, clock.getAsLong() - nanos);
    }

    public boolean isWaiting() {
        return since != STOPPED;
    }

    /** How long the wait has lasted; 0 if there is none. */
    public long nanos() {
        long began = since;
        return began == STOPPED ? 0 : clock.getAsLong() - began;
    }
}
