package org.lockstep.replica.digest;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;

/**
 * This server's digests at recent log positions.
 *
 * <p>Under load the servers are never at the same position at the same time, so they must pick the same positions
 * without talking. Each takes the first slot of every sender in every period, by the clock reading in the slot.
 */
@NullMarked
final class DigestSamples {
    /** Covers more than two seconds when seven members write. */
    private static final int CAPACITY = 32;

    private static final long PERIOD_MILLIS = 500;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final long[] lastPeriodByRank = new long[Long.SIZE];
    private long addedCount;

    /**
     * The digest at one position.
     *
     * @param key identifies the position and the zxid's epoch, which changes without a slot when a view begins
     */
    record Sample(Position position, long key, long digest) {}

    /** Whether to take a sample after this slot. Call it for every slot, in order. */
    boolean isDue(int rank, long slotTimeMillis) {
        long period = slotTimeMillis / PERIOD_MILLIS;
        int sender = rank % lastPeriodByRank.length;
        boolean due = period != lastPeriodByRank[sender];
        lastPeriodByRank[sender] = period;
        return due;
    }

    /** Adds a sample, unless the newest is for the same position. */
    void add(Position position, long lastZxid, long contentDigest) {
        long key =
                mix(mix(mix(mix(0, position.viewId()), position.index()), position.rank()), lastZxid >>> Integer.SIZE);
        if (samples.isEmpty() || samples.getFirst().key() != key) {
            if (samples.size() == CAPACITY) {
                samples.removeLast();
            }
            addedCount++;
            samples.addFirst(new Sample(position, key, mix(contentDigest, lastZxid)));
        }
    }

    private static long mix(long hash, long value) {
        long product = (hash ^ value) * MULTIPLIER;
        return product ^ product >>> Integer.SIZE;
    }

    long addedCount() {
        return addedCount;
    }

    List<Sample> newestFirst() {
        return List.copyOf(samples);
    }

    Map<Long, Long> digestsByKey() {
        Map<Long, Long> digests = new LinkedHashMap<>();
        samples.forEach(sample -> digests.put(sample.key(), sample.digest()));
        return digests;
    }
}
