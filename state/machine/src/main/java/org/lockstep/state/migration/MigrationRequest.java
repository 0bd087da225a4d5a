package org.lockstep.state.migration;

import java.util.List;
import java.util.Map;
import org.lockstep.state.Node;
import org.lockstep.state.NodeCodec;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.wire.JuteWriter;

/**
 * Bodies of {@link org.lockstep.wire.OpCode#MIGRATE} requests, which only the super user may send. Whoever copies a running
 * ZooKeeper sends them in order. Each may come twice, after a broken connection: the second time it does nothing.
 *
 * <p>They are answered with a {@link MigrationStatus}, or fail: NOAUTH; NOTEMPTY when there are nodes in the way; BADVERSION when
 * the state is not where the request goes on from.
 */
public final class MigrationRequest {
    static final int STATUS = 0;
    static final int BEGIN = 1;
    static final int CLEAR = 2;
    static final int LOAD = 3;
    static final int LOADED = 4;
    static final int APPLY = 5;
    static final int CANCEL = 6;
    static final int TAKE_OVER = 7;
    static final int RESTORE_STATS = 8;
    static final int LOWERS_NO_VERSION = 9;

    private final NodeCodec codec = new NodeCodec();
    private final JuteWriter node = new JuteWriter();
    private final JuteWriter out = new JuteWriter();
    private int countAt;
    private int count;

    /** Whether a request of this type is one to refuse while a disk is nearly full. */
    public static boolean writesZnodes(int type) {
        return type == LOAD || type == RESTORE_STATS;
    }

    /** Asks how far the migration is. */
    public byte[] status() {
        return out.reset().writeInt(STATUS).toByteArray();
    }

    /**
     * The same, and tells how old the copy is.
     *
     * @param ageMillis since when everything is here that the old leader had committed then
     */
    public byte[] status(long ageMillis) {
        return out.reset().writeInt(STATUS).writeLong(ageMillis).toByteArray();
    }

    /** A copy of {@code source} begins; only into an ensemble that is empty, or has a copy already. */
    public byte[] begin(long copyId, String source) {
        return out.reset().writeInt(BEGIN).writeLong(copyId).writeString(source).toByteArray();
    }

    /** Deletes up to {@code nodesMax} nodes of an older copy, or of one that was called off. */
    public byte[] clear(long copyId, int nodesMax) {
        return out.reset().writeInt(CLEAR).writeLong(copyId).writeInt(nodesMax).toByteArray();
    }

    /** Starts the batch {@code number}, counted from 0: sessions, and then {@link #add nodes}. */
    public void startLoad(long copyId, int number, Map<Long, Integer> sessions) {
        out.reset().writeInt(LOAD).writeLong(copyId).writeInt(number).writeInt(sessions.size());
        sessions.forEach((id, timeoutMillis) -> out.writeLong(id).writeInt(timeoutMillis));
        countAt = out.length();
        count = 0;
        out.writeInt(0);
    }

    /** Adds a node to the batch, behind its parent; returns how long the batch is, in bytes. */
    public int add(String path, Node added) {
        node.reset();
        codec.encode(added, node);
        out.writeString(path).writeInt(node.length()).writeRaw(node.array(), 0, node.length());
        out.setInt(countAt, ++count);
        return out.length();
    }

    /** The batch as it stands. */
    public byte[] load() {
        return out.toByteArray();
    }

    /**
     * The copy is whole.
     *
     * @param zxid the last transaction that is in it
     * @param epoch of the leader that it came from
     * @param nodeCount how many nodes were sent
     */
    public byte[] loaded(long copyId, long zxid, long epoch, long nodeCount) {
        return out.reset().writeInt(LOADED).writeLong(copyId).writeLong(zxid).writeLong(epoch).writeLong(nodeCount).toByteArray();
    }

    /** Transactions in ZooKeeper's own form, in order; those that are in the tree already are passed over. */
    public byte[] apply(long epoch, List<byte[]> transactions) {
        out.reset().writeInt(APPLY).writeLong(epoch).writeInt(transactions.size());
        transactions.forEach(out::writeBuffer);
        return out.toByteArray();
    }

    /** For a restore into a running ensemble, not for a migration. UNIMPLEMENTED below feature level 4. */
    public byte[] restoreStats(List<RestoredStat> stats) {
        out.reset().writeInt(RESTORE_STATS).writeInt(stats.size());
        stats.forEach(stat -> stat.writeTo(out));
        return out.toByteArray();
    }

    /** Changes nothing. UNIMPLEMENTED where {@link #restoreStats} would lower the versions of a tree in use. */
    public byte[] lowersNoVersion() {
        return out.reset().writeInt(LOWERS_NO_VERSION).toByteArray();
    }

    /** Calls the migration off. */
    public byte[] cancel() {
        return out.reset().writeInt(CANCEL).toByteArray();
    }

    /** From here on this ensemble has the say. Refused unless {@code zxid} is the last transaction that is in the tree. */
    public byte[] takeOver(long zxid) {
        return out.reset().writeInt(TAKE_OVER).writeLong(zxid).toByteArray();
    }
}
