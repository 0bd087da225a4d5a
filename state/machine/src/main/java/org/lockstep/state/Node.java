package org.lockstep.state;

/**
 * One znode. Immutable: a change makes a new one, so a checkpoint may write the old one while the state goes on.
 *
 * <p>{@code cversion} is the stored one, the number of children ever created; clients are shown
 * {@code 2 * cversion - childCount} (surface: ZooKeeper's {@code DataTree}).
 */
public final class Node {
    /**
     * The longest data of a quota znode that is parsed. ZooKeeper's own records are below 150 bytes, but a client can write
     * any text there, and each write below that quota reads it.
     */
    public static final int QUOTA_TEXT_BYTES_MAX = 256;

    /** Stored owner of a container node. */
    public static final long CONTAINER_OWNER = 0x8000000000000000L;

    /** The base may store data of this size apart from its node. */
    public static final int LARGE_DATA_BYTES = 64 << 10;

    public final long czxid;
    public final long mzxid;
    public final long pzxid;
    /** Creation and modification time, milliseconds since the epoch, by the clock of the server that sent the request. */
    public final long ctimeMillis;
    public final long mtimeMillis;
    public final int version;
    public final int cversion;
    public final int aversion;
    public final int childCount;
    /** Stored owner: 0 persistent, a session id, {@link #CONTAINER_OWNER}, or a TTL in ZooKeeper's encoding. */
    public final long owner;
    public final AclList acl;
    /**
     * Null stays null; never changed after construction. Also null while {@link #isDataUnloaded}, which only nodes of the overlay
     * and its checkpoints can be: use {@link #readData} for those.
     */
    public final byte[] data;
    /** Null unless the data is unloaded. */
    public final StoredZnode storedData;
    /** The digest of the data once somebody has asked for it, else 0. On the state machine's thread. */
    private long dataHash;

    public Node(long czxid, long mzxid, long pzxid, long ctimeMillis, long mtimeMillis, int version, int cversion, int aversion,
            int childCount, long owner, AclList acl, byte[] data) {
        this(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, aversion, childCount, owner, acl, data, null);
    }

    private Node(long czxid, long mzxid, long pzxid, long ctimeMillis, long mtimeMillis, int version, int cversion, int aversion,
            int childCount, long owner, AclList acl, byte[] data, StoredZnode storedData) {
        this.czxid = czxid;
        this.mzxid = mzxid;
        this.pzxid = pzxid;
        this.ctimeMillis = ctimeMillis;
        this.mtimeMillis = mtimeMillis;
        this.version = version;
        this.cversion = cversion;
        this.aversion = aversion;
        this.childCount = childCount;
        this.owner = owner;
        this.acl = acl;
        this.data = data;
        this.storedData = storedData;
    }

    /** How long a node with this stored owner lives without a change; 0 when that has no end. */
    public static long ttlMillis(long owner) {
        return Owner.isTtl(owner) ? Owner.ttlMillis(owner) : 0;
    }

    /** The node after a child came ({@code created} 1, {@code childCount} 1) or went (0, -1). */
    public Node withChild(int created, int childDelta, long zxid) {
        return new Node(czxid, mzxid, zxid, ctimeMillis, mtimeMillis, version, cversion + created, aversion,
                childCount + childDelta, owner, acl, data, storedData).withHashOf(this);
    }

    /** The node after its children have changed, with what a transaction of ZooKeeper says of them. */
    public Node withChildren(int newCversion, int childDelta, long newPzxid) {
        return new Node(czxid, mzxid, newPzxid, ctimeMillis, mtimeMillis, version, newCversion, aversion, childCount + childDelta, owner,
                acl, data, storedData).withHashOf(this);
    }

    public Node withData(byte[] newData, int newVersion, long zxid, long timeMillis) {
        return new Node(czxid, zxid, pzxid, ctimeMillis, timeMillis, newVersion, cversion, aversion, childCount, owner, acl,
                newData);
    }

    /** Other data and nothing else changed: a quota's statistics, which no request wrote. */
    public Node withSilentData(byte[] newData) {
        return new Node(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, aversion, childCount, owner, acl,
                newData);
    }

    public Node withAcl(AclList newAcl, int newAversion) {
        return new Node(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, newAversion, childCount, owner,
                newAcl, data, storedData).withHashOf(this);
    }

    /** The same node with the same values, each either loaded or not. */
    public Node withValues(AclList sameAcl, byte[] sameData, StoredZnode sameStoredData) {
        return new Node(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, aversion, childCount, owner,
                sameAcl, sameData, sameStoredData).withHashOf(this);
    }

    /** The same node with its data and ACL on the heap. */
    public Node loaded() {
        return withValues(acl.loaded(), readData(), null);
    }

    /** Whether the data or the ACL is only in the base. */
    public boolean isUnloaded() {
        return storedData != null || acl.stored() != null;
    }

    /** Whether the data is only in the base. It is then the same as in the last checkpoint. */
    public boolean isDataUnloaded() {
        return storedData != null;
    }

    /** The data. If it is unloaded, each call reads it from the base. */
    public byte[] readData() {
        return storedData == null ? data : storedData.readData();
    }

    /** This node has the data of {@code before}: a megabyte is not read again for each child that comes or goes. */
    private Node withHashOf(Node before) {
        dataHash = before.dataHash;
        return this;
    }

    /** The digest of the data; -1 for none. */
    public long dataHash() {
        if (dataHash == 0) {
            dataHash = data != null ? Digest.hash(data) : storedData != null ? storedData.dataHash : -1;
        }
        return dataHash;
    }

    /** Whether {@link #data} is loaded and large. */
    public boolean hasLargeData() {
        return data != null && data.length >= LARGE_DATA_BYTES;
    }

    public int dataLength() {
        return data != null ? data.length : storedData != null ? storedData.dataLength : 0;
    }
}
