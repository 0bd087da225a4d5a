package org.lockstep.state.watches;

import org.lockstep.state.HeapShare;

/** One connection in the watch tables; kept until the connection closes, also while it watches nothing. */
final class WatcherState {
    static final long NO_REPLAY = -1;

    final Watcher watcher;
    /** Stands for it in {@link PathWatches}. Reused once it is gone and all its watches are dropped. */
    final int id;
    final WatchedPaths dataWatches;
    final WatchedPaths childWatches;
    /** What its watches would take if it shared no path. The {@link HeapShare} of one client limits this. */
    long bytes;
    /** The most that {@link #bytes} has been. */
    long peakBytes;
    /** The last firing that reached this watcher, so that it gets one event however many of its watches match. */
    long lastFiring;
    boolean isGone;
    /** Null unless a replay is running. */
    EventReplay replay;
    /** Of the last replay; null if there was none. */
    CoveredOneShots oneShots;
    /** Its persistent watches have been sent every event after this zxid. */
    long replayedAfterZxid = NO_REPLAY;

    WatcherState(Watcher watcher, int id) {
        this.watcher = watcher;
        this.id = id;
        this.dataWatches = new WatchedPaths(id);
        this.childWatches = new WatchedPaths(id);
    }
}
