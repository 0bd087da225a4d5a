package org.lockstep.frontend.stats;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.metrics.HeavyHitters;

/**
 * Requests as they were counted; a key may be there twice.
 *
 * @param seconds in which time; 1 or more
 * @param requests all of them
 */
public record TrafficCounts(double seconds, long requests, List<Count> paths, List<Count> sessions, List<Count> addresses,
        List<Count> operations) {
    private static final double NANOS_PER_SECOND = 1e9;

    /** How often {@code key} came; its bytes never change. */
    record Count(byte[] key, long count) {}

    static TrafficCounts of(TrafficWindow previous, TrafficWindow current, long nowNanos) {
        double seconds = Math.max(1, (nowNanos - previous.beganNanos) / NANOS_PER_SECOND);
        return new TrafficCounts(seconds, previous.requests + current.requests,
                both(previous.paths, current.paths), both(previous.sessions, current.sessions),
                both(previous.addresses, current.addresses), both(previous.operations, current.operations));
    }

    private static List<Count> both(HeavyHitters first, HeavyHitters second) {
        List<Count> counts = new ArrayList<>();
        first.forEach((key, count) -> counts.add(new Count(key, count)));
        second.forEach((key, count) -> counts.add(new Count(key, count)));
        return counts;
    }
}
