package org.lockstep.ensemble.core;

import java.util.List;
import java.util.UUID;
import org.lockstep.ensemble.core.time.DoublingDelay;
import org.lockstep.fsync.FsyncPolicy;

/**
 * What the configuration says to the core. Times in nanoseconds.
 *
 * @param voterIds the configured voters' server ids, in ascending order: those of the first {@link Roster}
 * @param policy the fsync policy of views that carry no settings
 * @param heartbeatNanos how often a member raises its heartbeat
 * @param failureTimeoutNanos without heartbeat for so long a member is suspected
 * @param slowTimeoutNanos who holds back stability for so long is voted out
 * @param restartGraceNanos how long a restart of all waits for servers that may have newer data
 * @param flushIntervalNanos lazy policies: how far the medium may be behind
 * @param patienceNanos how long a rival waits for a coordinator that seems to be stuck, and for each one that comes before it; more
 *     than {@link #resendNanos}, a coordinator's interval between signs of life: less is safe, but rivals then interrupt each
 *     attempt that waits for a learner, and one that can never be admitted is tried again and again
 * @param minView views have at least so many members
 * @param bootstrapExpect the first view forms when so many configured voters are present and blank; a majority at least
 * @param windowSlots own slots under way at most
 * @param windowBytes own bytes under way at most; one slot may exceed it, alone
 * @param slotBytesMax the largest payload of a slot
 * @param ensembleId the ensemble's id should this process form the first view
 * @param minViewOfOthers what {@code minView} is with other voters than these: so many, or all when they are fewer; 0 for a majority
 * @param observerIds servers that follow for ever: they have no vote and are in no view, so they delay nothing
 * @param lag when members move to standby
 */
public record EnsembleOptions(List<Integer> voterIds, FsyncPolicy policy, long heartbeatNanos, long failureTimeoutNanos,
        long slowTimeoutNanos, long restartGraceNanos, long flushIntervalNanos, long patienceNanos, int minView,
        int bootstrapExpect, int windowSlots, long windowBytes, int slotBytesMax, UUID ensembleId, int minViewOfOthers,
        List<Integer> observerIds, LagOptions lag) {
    private static final long MILLI = 1_000_000;

    public EnsembleOptions {
        voterIds = List.copyOf(voterIds);
        observerIds = List.copyOf(observerIds);
        if (observerIds.stream().anyMatch(voterIds::contains)) {
            throw new IllegalArgumentException("a server cannot be both a voter and an observer: " + voterIds + ", " + observerIds);
        }
        int majority = voterIds.size() / 2 + 1;
        if (bootstrapExpect < majority || bootstrapExpect > voterIds.size()) {
            throw new IllegalArgumentException("bootstrap.expect must be from " + majority + " to " + voterIds.size() + ", but is "
                    + bootstrapExpect);
        }
        if (minView < 1 || minView > voterIds.size()) {
            throw new IllegalArgumentException("minView must be from 1 to " + voterIds.size() + ", but is " + minView);
        }
    }

    /** Without observers. */
    public EnsembleOptions(List<Integer> voterIds, FsyncPolicy policy, long heartbeatNanos, long failureTimeoutNanos,
            long slowTimeoutNanos, long restartGraceNanos, long flushIntervalNanos, long patienceNanos, int minView,
            int bootstrapExpect, int windowSlots, long windowBytes, int slotBytesMax, UUID ensembleId) {
        this(voterIds, policy, heartbeatNanos, failureTimeoutNanos, slowTimeoutNanos, restartGraceNanos, flushIntervalNanos,
                patienceNanos, minView, bootstrapExpect, windowSlots, windowBytes, slotBytesMax, ensembleId,
                minView == voterIds.size() / 2 + 1 ? 0 : minView, List.of(), LagOptions.OFF);
    }

    /** The same with these observers. */
    public EnsembleOptions withObservers(List<Integer> ids) {
        return new EnsembleOptions(voterIds, policy, heartbeatNanos, failureTimeoutNanos, slowTimeoutNanos, restartGraceNanos,
                flushIntervalNanos, patienceNanos, minView, bootstrapExpect, windowSlots, windowBytes, slotBytesMax, ensembleId,
                minViewOfOthers, ids, lag);
    }

    /** The same with this {@link #minViewOfOthers}. */
    public EnsembleOptions withMinViewOfOthers(int value) {
        return new EnsembleOptions(voterIds, policy, heartbeatNanos, failureTimeoutNanos, slowTimeoutNanos, restartGraceNanos,
                flushIntervalNanos, patienceNanos, minView, bootstrapExpect, windowSlots, windowBytes, slotBytesMax, ensembleId,
                value, observerIds, lag);
    }

    /** The same with this {@link #lag}. */
    public EnsembleOptions withLag(LagOptions value) {
        return new EnsembleOptions(voterIds, policy, heartbeatNanos, failureTimeoutNanos, slowTimeoutNanos, restartGraceNanos,
                flushIntervalNanos, patienceNanos, minView, bootstrapExpect, windowSlots, windowBytes, slotBytesMax, ensembleId,
                minViewOfOthers, observerIds, value);
    }

    /** The defaults for these voters. */
    public static EnsembleOptions of(List<Integer> voterIds, FsyncPolicy policy, UUID ensembleId) {
        return new EnsembleOptions(voterIds, policy, 50 * MILLI, 1000 * MILLI, 5000 * MILLI, 10_000 * MILLI, 100 * MILLI,
                500 * MILLI, voterIds.size() / 2 + 1, voterIds.size(), 16, 4 << 20, 2 << 20, ensembleId);
    }

    public boolean isObserver(int serverId) {
        return observerIds.contains(serverId);
    }

    /** A delay that begins at the failure timeout, and doubles up to this many of them. */
    public DoublingDelay doublingTimeout(int timeoutsMax) {
        return new DoublingDelay(failureTimeoutNanos, timeoutsMax * failureTimeoutNanos);
    }

    /** How often an unanswered message of the view change is sent again. */
    public long resendNanos() {
        return 2 * heartbeatNanos;
    }
}
