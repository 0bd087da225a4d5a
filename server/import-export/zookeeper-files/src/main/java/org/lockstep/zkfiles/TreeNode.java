package org.lockstep.zkfiles;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;

/** One znode as ZooKeeper keeps it, without its data and ACL. {@code cversion} and {@code owner} are the stored ones. */
public final class TreeNode {
    private static final int FIXED_BYTES = 8 * Long.BYTES + 5 * Integer.BYTES + 1;

    long czxid;
    long mzxid;
    long pzxid;
    long ctimeMillis;
    long mtimeMillis;
    int version;
    int cversion;
    int aversion;
    public long owner;
    long aclNumber;
    /** Where {@link ScratchNodes} keeps the data; the length is -1 for null. */
    long dataOffset;
    int dataLength = -1;
    /** Counted when everything is applied. */
    int childCount;
    /** Whether a replayed transaction created it. */
    boolean replayed;

    /** A node as its creation leaves it. */
    static TreeNode created(long zxid, long timeMillis, long owner, long aclNumber) {
        TreeNode node = new TreeNode();
        node.czxid = zxid;
        node.mzxid = zxid;
        node.pzxid = zxid;
        node.ctimeMillis = timeMillis;
        node.mtimeMillis = timeMillis;
        node.owner = owner;
        node.aclNumber = aclNumber;
        return node;
    }

    /** The number that the next sequential child gets. */
    public int sequenceCounter() {
        return cversion;
    }

    Node toNode(AclList acl, byte[] data) {
        return new Node(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, aversion, childCount, owner, acl, data);
    }

    byte[] encode(String path) {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length).putLong(czxid).putLong(mzxid).putLong(pzxid).putLong(ctimeMillis)
                .putLong(mtimeMillis).putLong(owner).putLong(aclNumber).putLong(dataOffset).putInt(version).putInt(cversion)
                .putInt(aversion).putInt(dataLength).putInt(childCount).put((byte) (replayed ? 1 : 0)).put(name).array();
    }

    static TreeNode decode(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        TreeNode node = new TreeNode();
        node.czxid = in.getLong();
        node.mzxid = in.getLong();
        node.pzxid = in.getLong();
        node.ctimeMillis = in.getLong();
        node.mtimeMillis = in.getLong();
        node.owner = in.getLong();
        node.aclNumber = in.getLong();
        node.dataOffset = in.getLong();
        node.version = in.getInt();
        node.cversion = in.getInt();
        node.aversion = in.getInt();
        node.dataLength = in.getInt();
        node.childCount = in.getInt();
        node.replayed = in.get() != 0;
        return node;
    }

    static String pathIn(byte[] record) {
        return new String(record, FIXED_BYTES, record.length - FIXED_BYTES, StandardCharsets.UTF_8);
    }
}
