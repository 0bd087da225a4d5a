package org.lockstep.state;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One connection's watch on one path in one table. It is also a link in that connection's {@link Chain}, so a watch
 * costs one small object and no copy of the path.
 */
@NullMarked
final class Watch {
    final WatcherState owner;
    final PathWatches on;

    /** A set of {@link PathWatches#STANDARD}, {@link PathWatches#PERSISTENT} and {@link PathWatches#RECURSIVE}. */
    int modes;

    private @Nullable Watch previous;
    private @Nullable Watch next;

    Watch(WatcherState owner, PathWatches on) {
        this.owner = owner;
        this.on = on;
    }

    /** The watches of one connection in one table. */
    static final class Chain {
        private @Nullable Watch first;
        private int size;

        void add(Watch watch) {
            watch.next = first;
            if (first != null) {
                first.previous = watch;
            }
            first = watch;
            size++;
        }

        void remove(Watch watch) {
            if (watch.previous == null) {
                first = watch.next;
            } else {
                watch.previous.next = watch.next;
            }
            if (watch.next != null) {
                watch.next.previous = watch.previous;
            }
            // Otherwise a removed watch in the old generation would keep younger ones alive.
            watch.previous = null;
            watch.next = null;
            size--;
        }

        @Nullable
        Watch first() {
            return first;
        }

        int size() {
            return size;
        }
    }
}
