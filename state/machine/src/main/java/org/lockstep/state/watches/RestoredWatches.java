package org.lockstep.state.watches;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Turn;
import org.lockstep.state.collections.PathPrefixes;
import org.lockstep.wire.EventType;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** The watches that one {@code setWatches} request lists, and which events concern them. */
@NullMarked
final class RestoredWatches {
    private static final int ONE_SHOT_LISTS = OneShotKind.values().length;
    private static final int PERSISTENT_LIST = ONE_SHOT_LISTS;
    private static final int RECURSIVE_LIST = ONE_SHOT_LISTS + 1;

    final CoveredOneShots oneShots = new CoveredOneShots();

    private final Watches watches;
    private final Watcher watcher;
    private final long relativeZxid;
    private final long earlierAfterZxid;
    /** For each list, a reader at its next path, and how many paths are left. */
    private final List<JuteReader> readers = new ArrayList<>();

    private final int[] left = new int[RECURSIVE_LIST + 1];
    private final boolean hasPersistent;
    private final Set<String> persistent = new HashSet<>();
    private final Set<String> recursive = new HashSet<>();
    private final PathPrefixes<String> recursivePrefixes = new PathPrefixes<>();
    private boolean wasRefused;

    RestoredWatches(Watches watches, Watcher watcher, byte[] record, boolean withPersistent)
            throws MalformedRecordException {
        this.watches = watches;
        this.watcher = watcher;
        JuteReader in = new JuteReader(record);
        relativeZxid = in.readLong();
        for (int list = 0; list < (withPersistent ? left.length : ONE_SHOT_LISTS); list++) {
            left[list] = in.readCount(Integer.BYTES);
            readers.add(new JuteReader().wrap(record, in.position(), in.remaining()));
            skipPaths(in, left[list]);
        }
        hasPersistent = left[PERSISTENT_LIST] + left[RECURSIVE_LIST] > 0;
        WatcherState state = watches.find(watcher);
        earlierAfterZxid = state == null ? WatcherState.NO_REPLAY : state.replayedAfterZxid;
    }

    private static void skipPaths(JuteReader in, int count) throws MalformedRecordException {
        if (count < 0) {
            throw new MalformedRecordException("null list of watches");
        }
        for (int i = 0; i < count; i++) {
            if (in.skipBuffer() < 0) {
                throw new MalformedRecordException("null path");
            }
        }
    }

    /**
     * Sets the persistent watches, then finds the one-shot watches that they cover. Returns whether it has finished.
     */
    boolean set(Turn turn) {
        return watches.restore(() -> setNext(turn));
    }

    private boolean setNext(Turn turn) {
        for (int list = RECURSIVE_LIST; list >= 0; list--) {
            while (left[list] > 0) {
                left[list]--;
                String path = nextPath(list);
                wasRefused = !add(list, path);
                if (wasRefused || turn.isOver(1 + path.length() / Turn.BYTES_PER_STEP)) {
                    return false;
                }
            }
        }
        return true;
    }

    private String nextPath(int list) {
        try {
            return readers.get(list).readString();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a record has changed since it was scanned", e);
        }
    }

    private boolean add(int list, String path) {
        if (list == RECURSIVE_LIST) {
            recursive.add(path);
            recursivePrefixes.add(path, path);
            return watches.addRecursive(path, watcher);
        }
        if (list == PERSISTENT_LIST) {
            persistent.add(path);
            return watches.addPersistent(path, watcher);
        }
        // A deletion fires every kind of watch.
        if (covers(EventType.NODE_DELETED, path) || wasSentEarlier(EventType.NODE_DELETED, path, Long.MAX_VALUE)) {
            oneShots.add(OneShotKind.ofList(list), path);
        }
        return true;
    }

    /** Whether the event fires one of the persistent watches that have been set. */
    boolean covers(int type, String path) {
        if (persistent.contains(path)) {
            return true;
        }
        return type != EventType.NODE_CHILDREN_CHANGED
                && !recursive.isEmpty()
                && (recursive.contains("/")
                        || recursive.contains(path)
                        || recursivePrefixes.nearestAbove(path, recursive::contains) != null);
    }

    /** Whether the event goes or went to a persistent watch that an earlier request has restored. */
    boolean wasSentEarlier(int type, String path, long zxid) {
        if (earlierAfterZxid == WatcherState.NO_REPLAY || zxid <= earlierAfterZxid) {
            return false;
        }
        return !persistent.contains(path) && watches.contains(path, Watches.TYPE_PERSISTENT, watcher)
                || type != EventType.NODE_CHILDREN_CHANGED && watches.anyRecursiveRoot(path, this::isEarlierRoot);
    }

    private boolean isEarlierRoot(String path) {
        return !recursive.contains(path) && watches.contains(path, Watches.TYPE_RECURSIVE, watcher);
    }

    boolean concernsChildEvents() {
        return !persistent.isEmpty() || !oneShots.isEmpty();
    }

    /** The paths of the persistent watches that have been set. */
    List<String> paths() {
        List<String> paths = new ArrayList<>(persistent);
        paths.addAll(recursive);
        return paths;
    }

    long relativeZxid() {
        return relativeZxid;
    }

    boolean hasPersistent() {
        return hasPersistent;
    }

    boolean wasRefused() {
        return wasRefused;
    }
}
