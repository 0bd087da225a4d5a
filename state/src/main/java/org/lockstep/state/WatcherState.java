package org.lockstep.state;

import java.util.LinkedHashSet;
import java.util.Set;

/** One connection in the watch tables; kept until the connection closes, also while it watches nothing. */
final class WatcherState {
    final Watcher watcher;
    /** Linked, so that the first of very many is found at once while they are dropped. */
    final Set<String> dataPaths = new LinkedHashSet<>();
    final Set<String> childPaths = new LinkedHashSet<>();
    /** What its watches count for, see {@link HeapShare}. */
    long bytes;
    /** The last firing that reached this watcher, so that it gets one event however many of its watches match. */
    long lastFiring;
    boolean isGone;

    WatcherState(Watcher watcher) {
        this.watcher = watcher;
    }
}
