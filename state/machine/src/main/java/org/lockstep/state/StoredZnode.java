package org.lockstep.state;

import org.jspecify.annotations.NullMarked;

/**
 * Stands in for the data and the ACL of a znode that the base holds, so that they need no heap. A small request can
 * touch thousands of large znodes, and all of them stay in the overlay until the next checkpoint.
 *
 * <p>Only a znode without unwritten changes is unloaded. Later versions of it inherit a stand-in as long as they keep
 * that data or ACL. Every checkpoint up to theirs therefore stores the same value, and it can be read at any time.
 */
@NullMarked
public final class StoredZnode {
    /** Less than an entry of the overlay costs anyway. Quota records are this short, so they are never unloaded. */
    private static final int MAX_LOADED_DATA_BYTES = Node.QUOTA_TEXT_BYTES_MAX;

    /** About eight entries. Znodes usually share shorter lists. */
    private static final int MAX_LOADED_ACL_BYTES = 2048;

    final int dataLength;
    final long dataHash;

    private final StateBase base;
    private final String path;
    private final Node unloaded;

    private StoredZnode(StateBase base, String path, Node node) {
        this.base = base;
        this.path = path;
        dataLength = node.dataLength();
        dataHash = node.dataHash();
        boolean unloadsData = node.isDataUnloaded() || dataBytes(node) > 0;
        AclList acl = node.acl.stored() != null || aclBytes(node) > 0 ? node.acl.unloaded(this) : node.acl;
        unloaded = unloadsData ? node.withValues(acl, null, this) : node.withValues(acl, node.data, null);
    }

    /** Returns {@code node} without its large values. The base must hold exactly this node. */
    public static Node unload(StateBase base, String path, Node node) {
        return new StoredZnode(base, path, node).unloaded;
    }

    /** The heap that unloading the node's data would free. */
    public static int dataBytes(Node node) {
        return node.data != null && node.data.length > MAX_LOADED_DATA_BYTES ? node.data.length : 0;
    }

    /** The heap that unloading the node's ACL would free. */
    public static int aclBytes(Node node) {
        return node.acl.heapBytes() > MAX_LOADED_ACL_BYTES ? node.acl.heapBytes() : 0;
    }

    /** True if {@code node} has not changed since it was unloaded, or if a rollback has restored it. */
    public static boolean isUnchanged(Node node) {
        StoredZnode stored = node.isDataUnloaded() ? node.storedData : node.acl.stored();
        return stored != null && stored.unloaded == node;
    }

    /** Any thread. */
    byte[] readData() {
        Node node = base.find(path);
        if (node == null || node.mzxid != unloaded.mzxid || node.dataLength() != dataLength) {
            throw changed("data");
        }
        return node.data;
    }

    /** Any thread. */
    AclList readAcl() {
        Node node = base.find(path);
        if (node == null || node.acl.hash() != unloaded.acl.hash()) {
            throw changed("ACL");
        }
        return node.acl;
    }

    private InconsistentStateException changed(String what) {
        var failure = new InconsistentStateException("the stored " + what + " of " + path + " is missing or outdated");
        base.suspect(failure);
        return failure;
    }
}
