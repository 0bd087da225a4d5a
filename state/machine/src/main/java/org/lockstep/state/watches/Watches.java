package org.lockstep.state.watches;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.lockstep.state.AclList;
import org.lockstep.state.HeapShare;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.collections.HeapSizes;
import org.lockstep.state.collections.PathPrefixes;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Perms;

/**
 * The watches of the connections of this server: a data table (getData, exists) and a child table (getChildren), as ZooKeeper
 * has them. A persistent watch stands in both, a recursive one in the data table only. Not thread-safe.
 */
public final class Watches {
    /** Kinds of watches that checkWatches and removeWatches name; {@code WatcherType} there. */
    public static final int TYPE_CHILDREN = 1;
    static final int TYPE_DATA = 2;
    static final int TYPE_ANY = 3;
    static final int TYPE_PERSISTENT = 4;
    public static final int TYPE_RECURSIVE = 5;
    private static final int DROPPED_AT_ONCE_MAX = 512;

    private final AccessControl access;
    private final Map<Watcher, WatcherState> watchers = new IdentityHashMap<>();
    private final ArrayList<WatcherState> byId = new ArrayList<>();
    private final ArrayDeque<Integer> freeIds = new ArrayDeque<>();
    /** The watchers of the path that is firing. */
    private final ArrayList<WatcherState> found = new ArrayList<>();
    private final IntConsumer addToFound = id -> found.add(byId.get(id));
    private final Table data = new Table();
    private final Table child = new Table();
    private final ArrayList<WatcherState> targets = new ArrayList<>();
    private final PathPrefixes<PathWatches> recursive = new PathPrefixes<>();
    private HeapShare limits = HeapShare.UNLIMITED;
    private LongSupplier ephemeralBytes = () -> 0;
    private long slotBytes;
    private long refusedCount;
    private boolean restoring;
    private long firing;
    private long steps;
    /** Of connections that are gone, with watches yet to be dropped. */
    private final ArrayDeque<WatcherState> leaving = new ArrayDeque<>();

    private static final class Table {
        final WatchIndex byPath = new WatchIndex();
        long watchCount;
    }

    public Watches(AccessControl access) {
        this.access = access;
    }

    boolean isEmpty() {
        return data.watchCount + child.watchCount == 0;
    }

    /** See {@code StateMachine.prefetch}. The result means nothing. */
    public int prefetch(int[] pathHashes, int count) {
        return data.byPath.prefetch(pathHashes, count);
    }

    /** @param newEphemeralBytes what the ephemerals take of the limit that they share with watches */
    public void setLimits(HeapShare newLimits, LongSupplier newEphemeralBytes) {
        ephemeralBytes = newEphemeralBytes;
        limits = newLimits;
    }

    /** Like all that add a watch: false when there is no room for it, and then nothing has changed. */
    public boolean addData(String path, Watcher watcher) {
        return add(data, path, watcher, PathWatches.STANDARD);
    }

    public boolean addChild(String path, Watcher watcher) {
        return add(child, path, watcher, PathWatches.STANDARD);
    }

    public boolean addPersistent(String path, Watcher watcher) {
        if (!add(data, path, watcher, PathWatches.PERSISTENT)) {
            return false;
        }
        boolean added = add(child, path, watcher, PathWatches.PERSISTENT);
        if (!added) {
            remove(data, path, watchers.get(watcher), PathWatches.PERSISTENT);
        }
        return added;
    }

    public boolean addRecursive(String path, Watcher watcher) {
        return add(data, path, watcher, PathWatches.RECURSIVE);
    }

    private boolean add(Table table, String path, Watcher watcher, int mode) {
        WatcherState state = stateOf(watcher);
        if (!leaving.isEmpty()) { // nobody is refused for the watches of those who are gone, and they do not pile up
            long bytesWanted = bytes() - HeapShare.costBytes(path);
            dropLeft(dropped -> bytes() <= bytesWanted);
        }
        PathWatches known = table.byPath.get(path);
        PathWatches watches = known != null ? known : new PathWatches(path);
        int modes = watches.modes(state.id);
        boolean becomesRecursive = (mode & ~modes) == PathWatches.RECURSIVE;
        long cost = (modes == 0 ? unsharedBytes(watches) : 0) + (becomesRecursive ? PathPrefixes.costBytes(path) : 0);
        if (cost > 0 && !hasRoom(state, cost)) {
            refusedCount++;
            return false;
        }
        state.bytes += cost;
        state.peakBytes = Math.max(state.peakBytes, state.bytes);
        table.watchCount += modes == 0 ? 1 : 0;
        if (becomesRecursive) {
            recursive.add(path, watches);
        }
        if (known == null) {
            table.byPath.add(path, watches);
        }
        slotBytes -= watches.slotBytes();
        pathsOf(table, state).put(watches, modes | mode);
        slotBytes += watches.slotBytes();
        return true;
    }

    /** New watches are refused first, then restored ones, and last those that replace watches that have fired. */
    private boolean hasRoom(WatcherState state, long cost) {
        long allBytes = bytes();
        long otherBytes = ephemeralBytes.getAsLong();
        return limits.haveRoom(cost, state.bytes, allBytes, otherBytes)
                || restoring && limits.haveRoomToRestore(cost, state.bytes, allBytes, otherBytes)
                || state.bytes + cost <= state.peakBytes && limits.haveRoomToRenew(cost, state.bytes, allBytes, otherBytes);
    }

    /** Runs {@code additions}, whose watches a client had on an earlier connection, and returns its result. */
    public boolean restore(BooleanSupplier additions) {
        restoring = true;
        try {
            return additions.getAsBoolean();
        } finally {
            restoring = false;
        }
    }

    /** What the only watch on a path takes, with its places in the index and in its watcher's list. */
    private static long unsharedBytes(PathWatches watches) {
        return watches.baseBytes() + 2L * HeapSizes.REFERENCE;
    }

    /** The heap that all watches take. Another thread gets a slightly stale value. */
    public long bytes() {
        return data.byPath.bytes() + child.byPath.bytes() + slotBytes + recursive.bytes() + watchCount() * HeapSizes.REFERENCE;
    }

    /** What the watches of one connection would take if it shared no path. */
    public long bytesOf(Watcher watcher) {
        WatcherState state = watchers.get(watcher);
        return state == null ? 0 : state.bytes;
    }

    /** One connection's share of {@link #watchCount}. */
    public long countOf(Watcher watcher) {
        WatcherState state = watchers.get(watcher);
        return state == null ? 0 : (long) state.dataWatches.size() + state.childWatches.size();
    }

    /** By how much the watches exceed their limit; 0 while those of closed connections are still being dropped. */
    public long excessBytes() {
        return leaving.isEmpty() ? Math.max(0, bytes() - limits.hardLimit(ephemeralBytes.getAsLong())) : 0;
    }

    private WatcherState stateOf(Watcher watcher) {
        WatcherState state = watchers.get(watcher);
        if (state == null) {
            if (freeIds.isEmpty()) {
                freeIds.push(byId.size());
                byId.add(null);
            }
            state = new WatcherState(watcher, freeIds.pop());
            byId.set(state.id, state);
            watchers.put(watcher, state);
        }
        return state;
    }

    /** Null if the watcher has never had a watch. */
    WatcherState find(Watcher watcher) {
        return watchers.get(watcher);
    }

    private WatchedPaths pathsOf(Table table, WatcherState state) {
        return table == data ? state.dataWatches : state.childWatches;
    }

    /** Whether {@code watcher} has a watch of {@code type} on {@code path}. */
    public boolean contains(String path, int type, Watcher watcher) {
        WatcherState state = watchers.get(watcher);
        return state != null && ((modes(data, path, state) & dataModes(type)) != 0
                || (modes(child, path, state) & childModes(type)) != 0);
    }

    /** Removes the watches of {@code type} on {@code path}; false when there was none. */
    public boolean remove(String path, int type, Watcher watcher) {
        WatcherState state = watchers.get(watcher);
        if (state == null) {
            return false;
        }
        return remove(data, path, state, dataModes(type)) | remove(child, path, state, childModes(type));
    }

    private static int modes(Table table, String path, WatcherState state) {
        PathWatches watches = table.byPath.get(path);
        return watches == null ? 0 : watches.modes(state.id);
    }

    private static int dataModes(int type) {
        return switch (type) {
            case TYPE_DATA -> PathWatches.STANDARD;
            case TYPE_ANY -> PathWatches.ALL_MODES;
            case TYPE_PERSISTENT -> PathWatches.PERSISTENT;
            case TYPE_RECURSIVE -> PathWatches.RECURSIVE;
            default -> 0;
        };
    }

    private static int childModes(int type) {
        return switch (type) {
            case TYPE_CHILDREN -> PathWatches.STANDARD;
            case TYPE_ANY -> PathWatches.ALL_MODES;
            case TYPE_PERSISTENT -> PathWatches.PERSISTENT;
            default -> 0;
        };
    }

    private boolean remove(Table table, String path, WatcherState state, int unwanted) {
        PathWatches watches = table.byPath.get(path);
        return watches != null && remove(table, watches, state, unwanted);
    }

    private boolean remove(Table table, PathWatches watches, WatcherState state, int unwanted) {
        int modes = watches.modes(state.id);
        if ((modes & unwanted) == 0) {
            return false;
        }
        if ((modes & unwanted & PathWatches.RECURSIVE) != 0) {
            String path = watches.path();
            recursive.remove(path);
            state.bytes -= PathPrefixes.costBytes(path);
        }
        if ((modes & ~unwanted) != 0) {
            pathsOf(table, state).put(watches, modes & ~unwanted);
            return true;
        }
        slotBytes -= watches.slotBytes();
        pathsOf(table, state).remove(watches);
        slotBytes += watches.slotBytes();
        if (watches.size() == 0) {
            table.byPath.remove(watches);
        }
        table.watchCount--;
        state.bytes -= unsharedBytes(watches);
        return true;
    }

    /** A connection is gone and hears nothing any more; false when it has so many watches that {@link #dropLeft} is to follow. */
    public boolean removeAll(Watcher watcher) {
        WatcherState state = watchers.remove(watcher);
        if (state == null) {
            return true;
        }
        state.isGone = true;
        if (state.dataWatches.size() + state.childWatches.size() > DROPPED_AT_ONCE_MAX) {
            leaving.add(state);
            return false;
        }
        return drop(state, Turn.ENDLESS);
    }

    /** True when no watch is left of connections that are gone. */
    public boolean dropLeft(Turn turn) {
        while (!leaving.isEmpty() && drop(leaving.peek(), turn)) {
            leaving.poll();
        }
        return leaving.isEmpty();
    }

    private boolean drop(WatcherState state, Turn turn) {
        if (!drop(data, state, turn) || !drop(child, state, turn)) {
            return false;
        }
        byId.set(state.id, null);
        freeIds.push(state.id);
        return true;
    }

    private boolean drop(Table table, WatcherState state, Turn turn) {
        WatchedPaths paths = pathsOf(table, state);
        while (paths.size() > 0) {
            remove(table, paths.last(), state, PathWatches.ALL_MODES);
            if (turn.isOver(1)) {
                return false;
            }
        }
        return true;
    }

    /** A node came into being below {@code parentPath}. */
    void created(String path, AclList acl, String parentPath, AclList parentAcl, long zxid) {
        firing++;
        fireData(path, EventType.NODE_CREATED, acl, zxid);
        firing++;
        fireChild(parentPath, EventType.NODE_CHILDREN_CHANGED, parentAcl, zxid);
    }

    /** A node is gone; who watched both its data and its children hears it once. */
    void deleted(String path, AclList acl, String parentPath, AclList parentAcl, long zxid) {
        firing++;
        fireData(path, EventType.NODE_DELETED, acl, zxid);
        fireChild(path, EventType.NODE_DELETED, acl, zxid);
        firing++;
        fireChild(parentPath, EventType.NODE_CHILDREN_CHANGED, parentAcl, zxid);
    }

    void dataChanged(String path, AclList acl, long zxid) {
        firing++;
        fireData(path, EventType.NODE_DATA_CHANGED, acl, zxid);
    }

    private void fireData(String path, int type, AclList acl, long zxid) {
        collect(data, path);
        if (!recursive.isEmpty() && path.length() > 1) {
            recursive.above(path, this::collectRecursive);
            collectRecursive(data.byPath.get("/"));
        }
        deliver(path, type, acl, zxid);
    }

    private void fireChild(String path, int type, AclList acl, long zxid) {
        collect(child, path);
        deliver(path, type, acl, zxid);
    }

    /** Marks the watchers of exactly {@code path} and consumes their one-shot watches. */
    private void collect(Table table, String path) {
        PathWatches watches = table.byPath.get(path);
        if (watches == null) {
            return;
        }
        watches.forEachWatcher(addToFound);
        for (int i = 0; i < found.size(); i++) {
            target(found.get(i));
            remove(table, watches, found.get(i), PathWatches.STANDARD);
        }
        found.clear();
    }

    private void collectRecursive(PathWatches watches) {
        if (watches != null) {
            watches.forEachWatcher(id -> {
                if ((watches.modes(id) & PathWatches.RECURSIVE) != 0) {
                    target(byId.get(id));
                }
            });
        }
    }

    private void target(WatcherState state) {
        if (state.lastFiring != firing && !state.isGone) {
            state.lastFiring = firing;
            targets.add(state);
        }
    }

    private void deliver(String path, int type, AclList acl, long zxid) {
        AclList checked = targets.isEmpty() || access.isOpen(acl, Perms.READ) ? acl : acl.loaded(); // once for all watchers
        // Watchers may close, and so change the tables, while they are told: nothing is being iterated over by now but the list.
        for (int i = 0; i < targets.size(); i++) {
            WatcherState target = targets.get(i);
            boolean withheld = target.replay != null && target.replay.withholds(type, path, zxid);
            if (!withheld && sendIfReadable(target.watcher, type, path, checked, zxid) && target.oneShots != null) {
                target.oneShots.fire(type, path);
            }
        }
        steps += targets.size() * (1L + path.length() / Turn.BYTES_PER_STEP);
        targets.clear();
    }

    /** Sends an event about a node with this ACL; false if the watcher may not read the node. */
    public boolean sendIfReadable(Watcher watcher, int type, String path, AclList acl, long zxid) {
        if (access.isOpen(acl, Perms.READ) || access.allows(acl, Perms.READ, watcher.identities(), path, null)) {
            watcher.onEvent(type, path, zxid);
        } else if (access.plugged().isOpen()) {
            watcher.onEventInDoubt(type, path, zxid, access.plugged().take());
        } else {
            return false;
        }
        return true;
    }

    /** Until {@link #endReplay}, the watcher gets no live event that {@code replay} withholds. */
    void beginReplay(Watcher watcher, EventReplay replay, CoveredOneShots oneShots) {
        WatcherState state = stateOf(watcher);
        state.replay = replay;
        state.oneShots = oneShots;
    }

    /** The replay has sent the events after this zxid. */
    void endReplay(Watcher watcher, long afterZxid) {
        WatcherState state = watchers.get(watcher);
        if (state != null) {
            state.replay = null;
            state.replayedAfterZxid = Math.max(state.replayedAfterZxid, afterZxid);
        }
    }

    /** The watcher has added a persistent watch that no replay has served, so later replays cannot rely on earlier ones. */
    public void forgetReplays(Watcher watcher) {
        endReplay(watcher, Long.MAX_VALUE);
    }

    /** Whether an event for a persistent watch has already fired this one-shot watch of the current {@code setWatches}. */
    public boolean takeFired(Watcher watcher, OneShotKind kind, String path) {
        WatcherState state = watchers.get(watcher);
        return state != null && state.oneShots != null && state.oneShots.take(kind, path);
    }

    /** Whether {@code isRoot} accepts {@code path}, or a path above it that may have a recursive watch. */
    boolean anyRecursiveRoot(String path, Predicate<String> isRoot) {
        return !recursive.isEmpty() && (isRoot.test(path) || isRoot.test("/") || recursive.nearestAbove(path, isRoot) != null);
    }

    /** Whether {@link #sendReplayed} would send an event. */
    boolean mayReceive(Watcher watcher, String path, AclList acl) {
        access.plugged().begin(false);
        boolean may = access.isOpen(acl, Perms.READ) || access.allows(acl, Perms.READ, watcher.identities(), path, null)
                || access.plugged().isOpen();
        access.plugged().begin(false); // forgets the open questions
        return may;
    }

    /** As {@link #sendIfReadable}, outside of any request. */
    boolean sendReplayed(Watcher watcher, int type, String path, AclList acl, long zxid) {
        access.plugged().begin(false);
        return sendIfReadable(watcher, type, path, acl, zxid);
    }

    /** What the events have taken since this was asked last, as a {@link Turn} counts. */
    int takeSteps() {
        int taken = (int) Math.min(steps, Short.MAX_VALUE);
        steps = 0;
        return taken;
    }

    /** Watches for which there was no room. */
    public long refusedCount() {
        return refusedCount;
    }

    /** Watches in both tables, one per watcher and path. */
    public long watchCount() {
        return data.watchCount + child.watchCount;
    }

    public long dataWatchCount() {
        return data.watchCount;
    }

    public int dataPathCount() {
        return data.byPath.size();
    }

    /** Connections with at least one watch in the data table. */
    public int dataWatcherCount() {
        int count = 0;
        for (WatcherState state : watchers.values()) {
            count += state.dataWatches.size() == 0 ? 0 : 1;
        }
        return count;
    }

    public WatchCursor dataByPath() {
        return new WatchCursors.ByPath(data.byPath, byId::get);
    }

    public WatchCursor dataByWatcher() {
        return new WatchCursors.ByWatcher(byId.stream().filter(Objects::nonNull).toList());
    }
}
