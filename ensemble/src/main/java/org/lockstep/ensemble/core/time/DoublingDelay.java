package org.lockstep.ensemble.core.time;

import org.jspecify.annotations.NullMarked;

/** A delay that doubles with each failure, up to a limit. Failures beyond the limit are not counted. */
@NullMarked
public record DoublingDelay(long firstNanos, long longestNanos, int failures) {
    public DoublingDelay(long firstNanos, long longestNanos) {
        this(firstNanos, longestNanos, 0);
    }

    public long nanos() {
        return failures >= Long.numberOfLeadingZeros(firstNanos)
                ? longestNanos
                : Math.min(firstNanos << failures, longestNanos);
    }

    /** The delay after that many failures in all. */
    public DoublingDelay after(int count) {
        return new DoublingDelay(firstNanos, longestNanos, count);
    }

    public DoublingDelay doubled() {
        return nanos() < longestNanos ? after(failures + 1) : this;
    }

    /** Forgets up to that many failures. */
    public DoublingDelay halved(long times) {
        return after((int) Math.max(0, failures - times));
    }
}
