package org.lockstep.frontend.stats;

import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.Summary;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.wire.EventType;

/** Counts the watches that each change triggers, and the cleanup of watches after a connection has closed. */
@NullMarked
public final class WatchStats {
    private static final int NO_EVENT = 0;

    private final Summary[] watchersByType = {new Summary(), new Summary(), new Summary(), new Summary()};
    private int currentType = NO_EVENT;
    private String currentPath = "";
    private long currentZxid;
    private int currentWatchers;

    private final Summary cleanupNanos = new Summary();
    private long cleanupsQueued;
    private long cleanupsFinished;
    private long cleanupStartNanos;

    /** Notes an event for one watcher. The watchers of one change are notified one after the other. */
    public void fired(int type, String path, long zxid) {
        if (type != currentType || zxid != currentZxid || !path.equals(currentPath)) {
            finishChange();
            currentType = type;
            currentPath = path;
            currentZxid = zxid;
        }
        currentWatchers++;
    }

    private void finishChange() {
        if (currentType >= EventType.NODE_CREATED && currentType <= EventType.NODE_CHILDREN_CHANGED) {
            watchersByType[currentType - EventType.NODE_CREATED].update(currentWatchers);
        }
        currentType = NO_EVENT;
        currentWatchers = 0;
    }

    /** The number of watchers that were notified, for each change that triggered events of this {@link EventType}. */
    public SummarySnapshot watchersPerChange(int type) {
        finishChange();
        return watchersByType[type - EventType.NODE_CREATED].snapshot();
    }

    /** A closed connection had too many watches to remove at once. */
    public void cleanupQueued(long nowNanos) {
        if (cleanupsQueued++ == cleanupsFinished) {
            cleanupStartNanos = nowNanos;
        }
    }

    /** All watches of closed connections are removed. */
    public void cleanupFinished(long nowNanos) {
        cleanupsFinished = cleanupsQueued;
        cleanupNanos.update(nowNanos - cleanupStartNanos);
    }

    public long cleanupsQueued() {
        return cleanupsQueued;
    }

    public long cleanupsFinished() {
        return cleanupsFinished;
    }

    public SummarySnapshot cleanupNanos() {
        return cleanupNanos.snapshot();
    }
}
