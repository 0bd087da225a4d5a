package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.lockstep.state.Node;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.watches.OneShotKind;
import org.lockstep.state.watches.Watcher;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/** The local requests that are not about one node: watches, a session's ephemerals, who a connection is. */
public final class LocalRequests {
    private static final int ADD_WATCH_PERSISTENT = 0;
    private static final int ADD_WATCH_RECURSIVE = 1;
    private static final long UNKNOWN_ZXID = -1;

    private final NodeStore store;
    private final AccessControl access;
    private final Watches watches;
    private final Reads reads;
    private final MembershipWrites membership;

    public LocalRequests(NodeStore store, AccessControl access, Watches watches, Reads reads, MembershipWrites membership) {
        this.store = store;
        this.access = access;
        this.watches = watches;
        this.reads = reads;
        this.membership = membership;
    }

    public int checkWatches(JuteReader in, Watcher watcher) throws MalformedRecordException {
        String path = reads.readPath(in);
        return watches.contains(path, readWatchType(in), watcher) ? ErrorCode.OK : ErrorCode.NO_WATCHER;
    }

    public int removeWatches(JuteReader in, Watcher watcher) throws MalformedRecordException {
        String path = reads.readPath(in);
        return watches.remove(path, readWatchType(in), watcher) ? ErrorCode.OK : ErrorCode.NO_WATCHER;
    }

    private static int readWatchType(JuteReader in) throws MalformedRecordException {
        int type = in.readInt();
        if (type < Watches.TYPE_CHILDREN || type > Watches.TYPE_RECURSIVE) {
            throw new MalformedRecordException("unknown watch type " + type);
        }
        return type;
    }

    public int addWatch(JuteReader in, Watcher watcher, JuteWriter out) throws MalformedRecordException {
        String path = reads.readPath(in);
        boolean added = switch (in.readInt()) {
            case ADD_WATCH_PERSISTENT -> watches.addPersistent(path, watcher);
            case ADD_WATCH_RECURSIVE -> watches.addRecursive(path, watcher);
            default -> throw new MalformedRecordException("unknown watch mode");
        };
        watches.forgetReplays(watcher);
        out.writeInt(ErrorCode.OK);
        return added ? ErrorCode.OK : Reads.NO_ROOM_FOR_WATCH;
    }

    /** Sets the watches of a client that was away, and fires the one-shot ones that it missed. See also {@code EventReplay}. */
    public int setWatches(JuteReader in, boolean withPersistent, Watcher watcher) throws MalformedRecordException {
        long seenZxid = in.readLong();
        List<String> data = readPaths(in);
        List<String> exist = readPaths(in);
        List<String> child = readPaths(in);
        List<String> persistent = withPersistent ? readPaths(in) : List.of();
        List<String> recursive = withPersistent ? readPaths(in) : List.of();
        boolean all = watches.restore(() ->
                setAll(data, path -> watches.takeFired(watcher, OneShotKind.DATA, path) || setDataWatch(path, seenZxid, watcher))
                && setAll(exist, path -> watches.takeFired(watcher, OneShotKind.EXIST, path) || setExistWatch(path, watcher))
                && setAll(child, path -> watches.takeFired(watcher, OneShotKind.CHILD, path) || setChildWatch(path, seenZxid, watcher))
                && setAll(persistent, path -> watches.addPersistent(path, watcher))
                && setAll(recursive, path -> watches.addRecursive(path, watcher)));
        return all ? ErrorCode.OK : Reads.NO_ROOM_FOR_WATCH;
    }

    /** Goes on until {@code set} finds no room; false then. */
    private static boolean setAll(List<String> paths, Predicate<String> set) {
        for (String path : paths) {
            if (!set.test(path)) {
                return false;
            }
        }
        return true;
    }

    /** Caches the znode as a read does, because the clients of a failed server tend to watch the same ones. */
    private Node findWatched(String path) {
        Entry entry = reads.orKeeperNode(store.findToRead(path), path);
        return entry == null ? null : entry.node();
    }

    private boolean setExistWatch(String path, Watcher watcher) {
        Node node = findWatched(path);
        if (node == null) {
            return watches.addData(path, watcher);
        }
        watches.sendIfReadable(watcher, EventType.NODE_CREATED, path, node.acl, UNKNOWN_ZXID);
        return true;
    }

    private boolean setDataWatch(String path, long seenZxid, Watcher watcher) {
        Node node = findWatched(path);
        if (node == null) {
            watcher.onEvent(EventType.NODE_DELETED, path, UNKNOWN_ZXID);
        } else if (node.mzxid > seenZxid || membership.isPublishedAfter(path, seenZxid)) {
            watches.sendIfReadable(watcher, EventType.NODE_DATA_CHANGED, path, node.acl, UNKNOWN_ZXID);
        } else {
            return watches.addData(path, watcher);
        }
        return true;
    }

    private boolean setChildWatch(String path, long seenZxid, Watcher watcher) {
        Node node = findWatched(path);
        if (node == null) {
            watcher.onEvent(EventType.NODE_DELETED, path, UNKNOWN_ZXID);
        } else if (node.pzxid > seenZxid) {
            watches.sendIfReadable(watcher, EventType.NODE_CHILDREN_CHANGED, path, node.acl, UNKNOWN_ZXID);
        } else {
            return watches.addChild(path, watcher);
        }
        return true;
    }

    private List<String> readPaths(JuteReader in) throws MalformedRecordException {
        int count = in.readCount(Integer.BYTES);
        if (count < 0) {
            throw new MalformedRecordException("null list of watches");
        }
        List<String> read = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            read.add(reads.readPath(in));
        }
        return read;
    }

    /** The caller's ephemerals whose path starts with the given text; all for null, blank or the root. */
    public int getEphemerals(long sessionId, JuteReader in, JuteWriter out) throws MalformedRecordException {
        String prefix = in.readString();
        boolean all = prefix == null || prefix.isBlank() || prefix.trim().equals("/");
        Session session = store.sessions.get(sessionId);
        List<String> found = new ArrayList<>();
        if (session != null) {
            for (String path : session.ephemerals()) {
                if (all || path.startsWith(prefix)) {
                    found.add(path);
                }
            }
        }
        out.writeStrings(found);
        return ErrorCode.OK;
    }

    public int whoAmI(Identities identities, JuteWriter out) {
        out.writeInt(identities.ids().size());
        for (Id id : identities.ids()) {
            out.writeString(id.scheme()).writeString(userName(identities, id));
        }
        return ErrorCode.OK;
    }

    public String userName(Identities identities, Id id) {
        String known = identities.userName(id);
        return known == null ? access.userName(id) : known;
    }
}
