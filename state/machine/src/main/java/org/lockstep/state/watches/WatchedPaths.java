package org.lockstep.state.watches;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.collections.PagedList;

/**
 * The paths that one connection watches in one table. All changes to its watches go through here, because each watch
 * records its position in this list.
 */
@NullMarked
final class WatchedPaths {
    private final int watcherId;
    private final PagedList<PathWatches> paths = new PagedList<>();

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
    }

    /** Removes a watch that exists. The last one takes its position. */
    void remove(PathWatches on) {
        PathWatches last = requireNonNull(paths.removeLast());
        if (last != on) {
            int position = on.position(watcherId);
            paths.set(position, last);
            last.put(watcherId, position, last.modes(watcherId));
        }
        on.remove(watcherId);
    }

    PagedList<PathWatches> copy() {
        return paths.copy();
    }

    PathWatches get(int position) {
        return requireNonNull(paths.get(position));
    }

    /** The one that is cheapest to remove. */
    PathWatches last() {
        return get(paths.size() - 1);
    }

    int size() {
        return paths.size();
    }
}
