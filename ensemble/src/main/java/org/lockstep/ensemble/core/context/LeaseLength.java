package org.lockstep.ensemble.core.context;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * How long a read lease should last. A failover waits for it, so it is as short as the time that grants take allows. It
 * affects only speed.
 */
@NullMarked
final class LeaseLength {
    /** No setting may raise this: a restarted voter relies on it, whatever the settings were before. */
    static final long NANOS_MAX = 800_000_000;
    /** Where members move to standby, a lease lasts this long if reads are rare, so that most still find one. */
    private static final long RARE_READS_NANOS = 80_000_000;
    /** It shrinks to this as reads get more frequent, and share the cost of its renewals. */
    private static final long FREQUENT_READS_NANOS = 24_000_000;

    private static final int READS_PER_LEASE = 8;
    /** A read should not have to wait for a round trip that is longer than this. */
    private static final long FAR_NANOS = 5_000_000;

    private static final int HEARTBEATS_PER_LEASE = 4;
    private static final int ROUND_TRIPS_PER_LEASE = 3;

    private final Context context;
    /** The last three times that a majority took to grant a request. */
    private long first;

    private long second;
    private long third;
    /** Since the last renewal. */
    private long reads;

    private long renewedAt = Long.MIN_VALUE / 2;
    private long shortNanos = RARE_READS_NANOS;

    LeaseLength(Context context) {
        this.context = context;
    }

    void countRead() {
        reads++;
    }

    void beforeRenewal() {
        long interval = Math.min(RARE_READS_NANOS, (context.now - renewedAt) / Math.max(1, reads));
        shortNanos = Math.max(FREQUENT_READS_NANOS, Math.min(RARE_READS_NANOS, READS_PER_LEASE * interval));
        reads = 0;
        renewedAt = context.now;
    }

    void addRoundTrip(long nanos) {
        first = second;
        second = third;
        third = nanos;
    }

    /** The median, which ignores a single pause. */
    private long roundTripNanos() {
        return Math.max(Math.min(first, second), Math.min(Math.max(first, second), third));
    }

    /** Whether grants take so long that the lease should be renewed before a read needs it. */
    boolean isFar() {
        return Math.min(first, Math.min(second, third)) > FAR_NANOS;
    }

    long longestNanos() {
        return Math.min(NANOS_MAX, context.options.failureTimeoutNanos() * 8 / 10);
    }

    long nanosIn(@Nullable ViewRecord view) {
        EnsembleOptions options = context.options;
        long nanos = Math.max(options.failureTimeoutNanos() / 4, HEARTBEATS_PER_LEASE * options.heartbeatNanos());
        if (context.lagMeter.isEnabledIn(view)) {
            nanos = Math.min(nanos, Math.max(shortNanos, options.lag().timeoutNanos()));
        }
        return Math.min(Math.max(nanos, ROUND_TRIPS_PER_LEASE * roundTripNanos()), longestNanos());
    }

    /** How long before its end a lease of this length is renewed. */
    long reserveNanos(long lengthNanos) {
        return Math.max(lengthNanos / 2, Math.min(roundTripNanos() * 3 / 2, lengthNanos * 7 / 8));
    }
}
