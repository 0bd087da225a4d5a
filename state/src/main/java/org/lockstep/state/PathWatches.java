package org.lockstep.state;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The watches of one table on one path: watchers, each with a set of modes. Small sets are arrays, large ones a map. */
final class PathWatches {
    static final int STANDARD = 1;
    static final int PERSISTENT = 2;
    static final int RECURSIVE = 4;
    private static final int ARRAY_MAX = 16;

    final String path;
    /** Repeats the owner of each watch, so that a search reads one array and none of the other watches. */
    private WatcherState[] watchers = new WatcherState[1];
    private Watch[] watches = new Watch[1];
    private int size;
    private Map<WatcherState, Watch> many;

    PathWatches(String path) {
        this.path = path;
    }

    /** Null if {@code watcher} has no watch here. */
    Watch of(WatcherState watcher) {
        if (many != null) {
            return many.get(watcher);
        }
        int i = indexOf(watcher);
        return i < 0 ? null : watches[i];
    }

    /** Its owner must have no watch here yet. */
    void add(Watch watch) {
        if (many == null && size == ARRAY_MAX) {
            many = new HashMap<>();
            for (int i = 0; i < size; i++) {
                many.put(watchers[i], watches[i]);
            }
            watchers = null;
            watches = null;
        }
        if (many != null) {
            many.put(watch.owner, watch);
            return;
        }
        if (size == watchers.length) {
            watchers = Arrays.copyOf(watchers, size * 2);
            watches = Arrays.copyOf(watches, size * 2);
        }
        watchers[size] = watch.owner;
        watches[size++] = watch;
    }

    void remove(Watch watch) {
        if (many != null) {
            many.remove(watch.owner);
        } else {
            removeAt(indexOf(watch.owner));
        }
    }

    private void removeAt(int i) {
        size--;
        watchers[i] = watchers[size];
        watches[i] = watches[size];
        watchers[size] = null;
        watches[size] = null;
    }

    private int indexOf(WatcherState watcher) {
        for (int i = 0; i < size; i++) {
            if (watchers[i] == watcher) {
                return i;
            }
        }
        return -1;
    }

    /** Tests every watch once. Nothing else may change this object meanwhile. */
    void removeIf(Predicate<Watch> isOver) {
        if (many != null) {
            many.values().removeIf(isOver);
            return;
        }
        for (int i = size - 1; i >= 0; i--) {
            if (isOver.test(watches[i])) {
                removeAt(i);
            }
        }
    }

    void forEach(Consumer<Watch> visitor) {
        removeIf(watch -> {
            visitor.accept(watch);
            return false;
        });
    }

    int size() {
        return many != null ? many.size() : size;
    }
}
