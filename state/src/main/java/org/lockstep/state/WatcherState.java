package org.lockstep.state;

/** One connection in the watch tables; kept until the connection closes, also while it watches nothing. */
final class WatcherState {
    final Watcher watcher;
    final Watch.Chain dataWatches = new Watch.Chain();
    final Watch.Chain childWatches = new Watch.Chain();
    /** What its watches count for, see {@link HeapShare}. */
    long bytes;
    /** The last firing that reached this watcher, so that it gets one event however many of its watches match. */
    long lastFiring;
    boolean isGone;

    WatcherState(Watcher watcher) {
        this.watcher = watcher;
    }
}
