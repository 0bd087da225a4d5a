package org.lockstep.state.migration;

import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tables.Meta;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.TableChanges;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.QuotaRecord;

/**
 * The small tables of a state whose tree was made elsewhere: sessions, what lists of nodes there are beside the tree, counters. The nodes
 * themselves are written by whoever has them. One thread.
 */
public final class WholeState implements Checkpoint {
    private final TableChanges changes = new TableChanges();
    private final long lastZxid;
    private final byte[] mark;
    private long nodeCount;
    private long dataBytes;

    /**
     * @param lastZxid the zxid of the last transaction that is in the tree
     * @param mark where in the total order the state stands
     */
    public WholeState(long lastZxid, byte[] mark) {
        this.lastZxid = lastZxid;
        this.mark = mark.clone();
    }

    /** Adds a session that its client may go on with. */
    public void addSession(long sessionId, int timeoutMillis, long highestVisibleZxid) {
        Session session = new Session(sessionId, timeoutMillis, 0, SessionOwner.NOBODY);
        session.highestVisibleZxid = highestVisibleZxid;
        changes.session(session);
    }

    /** Counts a node of the tree, each once. */
    public void addNode(String path, Node node) {
        nodeCount++;
        dataBytes += NodeStore.bytesOf(path, node);
        if (Owner.isSession(node.owner)) {
            changes.ephemeral(path, node.owner);
        } else if (Owner.isReapable(node.owner)) {
            changes.reapable(path, true);
        }
        String quotaPath = quotaPathOf(path);
        if (quotaPath != null) {
            changes.quota(quotaPath, true);
        }
    }

    /** The path that {@code path} sets a quota for; null when it is no such node. */
    public static String quotaPathOf(String path) {
        return path.endsWith(NodeStore.LIMITS_NAME) ? NodeStore.quotaPathOf(path, NodeStore.LIMITS_NAME) : null;
    }

    /** Where the statistics of the quota for {@code quotaPath} are kept. */
    public static String statisticsPathOf(String quotaPath) {
        return NodeStore.QUOTA_ROOT + quotaPath + NodeStore.STATS_NAME;
    }

    /** The data of a statistics node. */
    public static byte[] statistics(long nodeCount, long dataBytes) {
        return new QuotaRecord(nodeCount, dataBytes).encode();
    }

    @Override
    public byte[] mark() {
        return mark.clone();
    }

    /** How many nodes the tree has; none of them is written here. */
    @Override
    public int nodeCount() {
        return (int) nodeCount;
    }

    @Override
    public void writeTo(Sink sink) {
        changes.writeTo(sink);
        new Meta(lastZxid, nodeCount, dataBytes, 0, MigrationStatus.NONE, Membership.CONFIGURED, null).writeTo(sink, mark);
    }
}
