package org.lockstep.state.tree;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.lockstep.state.Digest;
import org.lockstep.state.HeapShare;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.collections.HeapSizes;
import org.lockstep.state.collections.LongMap;
import org.lockstep.state.collections.PathPrefixes;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.tables.TableChanges;

/**
 * The nodes and everything that follows from them: counts, ephemerals by session, what the reaper looks after, which paths
 * carry a quota. All changes go through {@link #replace}, which can be recorded and taken back. Not thread-safe.
 */
public final class NodeStore {
    public static final String QUOTA_ROOT = "/zookeeper/quota";
    public static final String LIMITS_NAME = "/zookeeper_limits";
    public static final String STATS_NAME = "/zookeeper_stats";

    public final Overlay overlay;
    public final LongMap<Session> sessions = new LongMap<>();
    public final Set<String> reapables = new LinkedHashSet<>();
    private final Set<String> quotaPaths = new HashSet<>();
    private final PathPrefixes<String> quotaPrefixes = new PathPrefixes<>();
    public final Digest digest = new Digest();
    /** While another ensemble has the say: the digest to compare with its own. */
    public SourceDigest sourceDigest;
    public final TtlCounts ttlCounts = new TtlCounts();
    private final UndoLog undo = new UndoLog();

    private TableChanges changes = new TableChanges();
    private boolean recording;
    private long digestBefore;
    public long nodeCount;
    public long dataBytes;
    public int ephemeralCount;
    /** Heap for the paths that are always in it: those of ephemerals, and those of containers, TTL nodes and quotas. */
    public long ephemeralBytes;
    public long otherKeptBytes;

    public NodeStore(Overlay overlay) {
        this.overlay = overlay;
    }

    /** The heap that {@code ephemeralBytes} in zoo.cfg limits. */
    public long keptBytes() {
        return ephemeralBytes + otherKeptBytes;
    }

    /** The entry of an existing node, or null; the empty path is an alias of the root. */
    public Entry find(String path) {
        return overlay.find(path.isEmpty() ? "/" : path);
    }

    /** As {@link #find}, for a caller that only looks at the node. */
    public Entry findToRead(String path) {
        return overlay.findToRead(path.isEmpty() ? "/" : path);
    }

    /** The entry of a node that must exist, because something else in the state refers to it. */
    public Entry require(String path) {
        Entry entry = find(path);
        if (entry == null) {
            throw overlay.missing(path);
        }
        return entry;
    }

    /** Changes a node that stays: if either version is ephemeral, both have the same owner. */
    public void replace(Entry entry, Node next) {
        change(entry, next, null);
    }

    /** Makes a node appear ({@code next} not null) or vanish below {@code parent}. Returns the old node, in the form to keep. */
    public Node replace(Entry entry, Node next, Entry parent) {
        return change(entry, next, parent);
    }

    private Node change(Entry entry, Node next, Entry parent) {
        Node to = overlay.carryOver(entry, next, recording);
        Node from = entry.node();
        if (recording) {
            undo.add(entry, from, parent);
        }
        digest.add(entry.path, to);
        if (sourceDigest != null) {
            sourceDigest.changed(entry.path, from, to);
        }
        if ((from == null) != (to == null) && Owner.isTtl(from == null ? to.owner : from.owner)) {
            ttlCounts.add(from == null);
            if (!recording) {
                ttlCounts.commit();
            }
        }
        apply(entry, from, to, parent);
        return from;
    }

    private void apply(Entry entry, Node from, Node to, Entry parent) {
        overlay.set(entry, to);
        dataBytes += bytesOf(entry.path, to) - bytesOf(entry.path, from);
        if (from == null || to == null) {
            int delta = from == null ? 1 : -1;
            nodeCount += delta;
            if (parent != null) {
                overlay.touch(parent, entry);
            }
            index(entry.path, from == null ? to.owner : from.owner, delta > 0);
        } else if (from.owner != to.owner) {
            index(entry.path, from.owner, false);
            index(entry.path, to.owner, true);
        }
    }

    public static long bytesOf(String path, Node node) {
        return node == null ? 0 : path.length() + node.dataLength();
    }

    private void index(String path, long owner, boolean appeared) {
        if (Owner.isSession(owner)) {
            Session session = sessions.get(owner);
            if (session == null) {
                throw overlay.inconsistency("ephemeral node " + path + " belongs to a session that does not exist");
            }
            if (appeared) {
                session.addEphemeral(path);
            } else {
                session.removeEphemeral(path);
            }
            ephemeralCount += appeared ? 1 : -1;
            ephemeralBytes += appeared ? HeapShare.costBytes(path) : -HeapShare.costBytes(path);
            changes.ephemeral(path, appeared ? owner : 0);
        } else if (Owner.isReapable(owner)) {
            if (appeared) {
                addReapable(path);
            } else {
                reapables.remove(path);
                otherKeptBytes -= HeapShare.costBytes(path);
            }
            changes.reapable(path, appeared);
        }
        if (path.endsWith(LIMITS_NAME)) {
            indexQuota(quotaPathOf(path, LIMITS_NAME), appeared);
        }
    }

    private void indexQuota(String quotaPath, boolean appeared) {
        if (quotaPath == null) {
            return;
        }
        if (appeared) {
            addQuotaPath(quotaPath);
        } else if (quotaPaths.remove(quotaPath)) {
            quotaPrefixes.remove(quotaPath);
            otherKeptBytes -= quotaBytes(quotaPath);
        }
        changes.quota(quotaPath, appeared);
    }

    /** {@code path} is that of a container or TTL node, as the base knows already. */
    void addReapable(String path) {
        reapables.add(path);
        otherKeptBytes += HeapShare.costBytes(path);
    }

    /** {@code path} has a quota, as the base knows already. */
    void addQuotaPath(String path) {
        if (quotaPaths.add(path)) {
            quotaPrefixes.add(path, path);
            otherKeptBytes += quotaBytes(path);
        }
    }

    private static long quotaBytes(String path) {
        return HeapSizes.MAP_ENTRY + PathPrefixes.costBytes(path);
    }

    /** The longest path with a quota that is {@code path} or above it; null when there is none. */
    public String quotaPathFor(String path) {
        if (quotaPaths.isEmpty()) {
            return null;
        }
        return quotaPaths.contains(path) ? path : quotaPrefixes.nearestAbove(path, quotaPaths::contains);
    }

    /** The path that the quota node {@code path}, named {@code name}, is about; null when it is none, or about the root. */
    public static String quotaPathOf(String path, String name) {
        int end = path.length() - name.length();
        boolean isQuota = path.startsWith(QUOTA_ROOT + "/") && path.endsWith(name) && end > QUOTA_ROOT.length();
        return isQuota ? path.substring(QUOTA_ROOT.length(), end) : null;
    }

    /** From here on changes can be taken back by {@link #rollBack}, until {@link #commit}. */
    public void begin() {
        recording = true;
        digestBefore = digest.value();
    }

    public void commit() {
        recording = false;
        ttlCounts.commit();
        undo.clear();
    }

    /** False when the turn has ended before all was taken back: it is to be called again. */
    public boolean rollBack(Turn turn) {
        recording = false;
        ttlCounts.rollBack();
        digest.reset(digestBefore);
        return undo.unwind(this::restore, turn);
    }

    private void restore(Entry entry, Node before, Entry parent) {
        apply(entry, entry.node(), before, parent);
    }

    public void addSession(Session session) {
        sessions.put(session.id, session);
        changes.session(session);
        addToDigest(session);
    }

    public void sessionChanged(Session session) {
        changes.session(session);
        addToDigest(session);
    }

    public void limitVisibleZxid(Session session, long zxid) {
        if (zxid < session.highestVisibleZxid) {
            session.highestVisibleZxid = zxid;
            changes.session(session);
        }
    }

    public void advanceEventPosition(Session session, long zxid) {
        if (zxid > session.eventPosition) {
            session.eventPosition = zxid;
            changes.session(session);
        }
    }

    private void addToDigest(Session session) {
        overlay.content.sessionChanged(session);
        digest.add(session.id, (long) session.timeoutMillis << 32 ^ session.attach);
        digest.add(session.owner.serverId(), session.owner.incarnation());
    }

    public void removeSession(long sessionId) {
        overlay.content.sessionRemoved(sessions.get(sessionId));
        sessions.remove(sessionId);
        changes.sessionRemoved(sessionId);
        digest.add(sessionId, -1);
    }

    public void forEachSession(LongConsumer visitor) {
        for (long id : sessions.sortedKeys()) {
            visitor.accept(id);
        }
    }

    public boolean isChanged() {
        return overlay.isDirty() || !changes.isEmpty();
    }

    /** Hands out what the current generation changed in the small tables, and starts the next. */
    public TableChanges takeChanges() {
        TableChanges taken = changes;
        changes = new TableChanges();
        return taken;
    }
}
