package org.lockstep.state.watches;

import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;

/**
 * The paths that one connection watches in one table. All changes to its watches go through here, because each watch
 * records its position in this list.
 */
@NullMarked
final class WatchedPaths {
    private static final int MIN_SIZE_TO_TRIM = 64;

    private final int watcherId;
    private final ArrayList<PathWatches> paths = new ArrayList<>();
    private int peakSize;

    WatchedPaths(int watcherId) {
        this.watcherId = watcherId;
    }

    /** Adds a watch, or replaces its modes. */
    void put(PathWatches on, int modes) {
        if (on.modes(watcherId) != 0) {
            on.put(watcherId, on.position(watcherId), modes);
            return;
        }
        on.put(watcherId, paths.size(), modes);
        paths.add(on);
        peakSize = Math.max(peakSize, paths.size());
    }

    /** Removes a watch that exists. The last one takes its position. */
    void remove(PathWatches on) {
        PathWatches last = paths.remove(paths.size() - 1);
        if (last != on) {
            int position = on.position(watcherId);
            paths.set(position, last);
            last.put(watcherId, position, last.modes(watcherId));
        }
        on.remove(watcherId);
        if (peakSize >= MIN_SIZE_TO_TRIM && paths.size() < peakSize / 4) {
            paths.trimToSize();
            peakSize = paths.size();
        }
    }

    PathWatches get(int position) {
        return paths.get(position);
    }

    /** The one that is cheapest to remove. */
    PathWatches last() {
        return paths.get(paths.size() - 1);
    }

    int size() {
        return paths.size();
    }
}
