package org.lockstep.state.watches;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.collections.PagedList;

/** The two orders in which watches are listed. */
@NullMarked
final class WatchCursors {
    private WatchCursors() {}

    /** The watches on one path are adjacent. */
    static final class ByPath implements WatchCursor {
        private final WatchIndex index;
        private final IntFunction<WatcherState> watchers;
        private final ArrayDeque<PathWatches> found = new ArrayDeque<>();
        private long position;

        ByPath(WatchIndex index, IntFunction<WatcherState> watchers) {
            this.index = index;
            this.watchers = watchers;
        }

        @Override
        public boolean advance(ObjLongConsumer<String> visitor) {
            while (found.isEmpty() && position < WatchIndex.SCAN_END) {
                position = index.scan(position, found::add);
            }
            PathWatches watches = found.poll();
            if (watches == null) {
                return false;
            }
            String path = watches.path();
            watches.forEachWatcher(
                    id -> visitor.accept(path, watchers.apply(id).watcher.sessionId()));
            return true;
        }
    }

    /** The watches of one connection are adjacent. */
    static final class ByWatcher implements WatchCursor {
        private final Iterator<WatcherState> watchers;
        private @Nullable WatcherState current;
        /** A copy, because each removal reorders the watcher's own list. */
        private PagedList<PathWatches> paths = new PagedList<>();

        private int position;

        ByWatcher(List<WatcherState> watchers) {
            this.watchers = watchers.iterator();
        }

        @Override
        public boolean advance(ObjLongConsumer<String> visitor) {
            if (current != null && !current.isGone && position < paths.size()) {
                PathWatches watches = requireNonNull(paths.get(position++));
                if (watches.modes(current.id) != 0) {
                    visitor.accept(watches.path(), current.watcher.sessionId());
                }
                return true;
            }
            if (!watchers.hasNext()) {
                return false;
            }
            current = watchers.next();
            paths = current.dataWatches.copy();
            position = 0;
            return true;
        }
    }
}
