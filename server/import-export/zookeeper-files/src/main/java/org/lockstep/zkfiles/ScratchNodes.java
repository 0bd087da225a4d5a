package org.lockstep.zkfiles;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.io.ScratchFile;
import org.lockstep.zkfiles.io.ScratchMap;

/**
 * Znodes in temporary files, sorted as the store sorts them. Data and ACLs are kept apart from the rest, so that the
 * part which is written in random order stays small. Not thread-safe.
 */
@NullMarked
public final class ScratchNodes implements AutoCloseable {
    private static final byte[] ALL = {};

    private final List<Runnable> closers = new ArrayList<>();
    private final ScratchMap nodes;
    private final ScratchMap acls;

    /** The paths of the znodes that have an owner, by that owner. */
    private final ScratchMap owned;

    private final ScratchFile data;
    private final NodeKeys keys = new NodeKeys();
    private long count;
    private long lastAclNumber = SnapshotFile.OPEN_ACL;
    private AclList lastAcl = AclList.OPEN;

    /** The ACLs from 1 to this number exist, which saves most look-ups. */
    private long consecutiveAcls;

    /** Snapshots number their ACLs from 1. */
    private long unusedAclNumber = Long.MIN_VALUE;

    /** Receives the znodes of a {@link #walk}. */
    public interface Visitor {
        /** Called before the children. Returns false to skip them and {@link #leave}. */
        boolean enter(String path, TreeNode node);

        /** Called after the children. */
        default void leave(String path) {}
    }

    ScratchNodes(Path directory, LongConsumer beforeGrowth) {
        try {
            nodes = new ScratchMap(directory, beforeGrowth);
            closers.add(nodes::close);
            acls = new ScratchMap(directory, beforeGrowth);
            closers.add(acls::close);
            owned = new ScratchMap(directory, beforeGrowth);
            closers.add(owned::close);
            data = new ScratchFile(directory, beforeGrowth);
            closers.add(data::close);
        } catch (RuntimeException e) {
            closers.forEach(Runnable::run);
            throw e;
        }
    }

    public long count() {
        return count;
    }

    /** A copy of the znode without its data, or null. */
    public @Nullable TreeNode get(String path) {
        byte[] record = nodes.get(keyOf(path));
        return record == null ? null : TreeNode.decode(record);
    }

    /** A znode with its data and ACL. */
    public Node load(TreeNode node) {
        return node.toNode(aclOf(node), dataOf(node));
    }

    byte @Nullable [] dataOf(TreeNode node) {
        return node.dataLength < 0 ? null : data.read(node.dataOffset, node.dataLength);
    }

    /** Adds a znode, in place of any other at that path. */
    void put(String path, TreeNode node) {
        if (!nodes.putIfAbsent(keyOf(path), node.encode(path))) {
            remove(path);
            update(path, node);
        }
        count++;
        if (node.owner != 0) {
            owned.put(ownerKey(node.owner, path), path.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Adds a znode with the data, ACL, owner and sequence counter of {@code node}, in place of any other. */
    public void put(String path, Node node) {
        TreeNode copy = TreeNode.created(node.czxid, node.ctimeMillis, node.owner, numberOf(node.acl));
        copy.cversion = node.cversion;
        setData(copy, node.data);
        put(path, copy);
    }

    /** Stores the changes to a znode that {@link #get} returned. Its owner must be the same. */
    void update(String path, TreeNode node) {
        nodes.put(keyOf(path), node.encode(path));
    }

    void remove(String path) {
        TreeNode node = get(path);
        if (node != null) {
            nodes.remove(keyOf(path));
            count--;
            if (node.owner != 0) {
                owned.remove(ownerKey(node.owner, path));
            }
        }
    }

    /** Gives {@code node} this data. The caller still has to store the znode. */
    void setData(TreeNode node, byte @Nullable [] bytes) {
        node.dataLength = bytes == null ? -1 : bytes.length;
        node.dataOffset = bytes == null ? 0 : data.append(bytes);
    }

    void putAcl(long number, AclList acl) {
        acls.put(bytesOf(number), acl.encoded());
        consecutiveAcls += number == consecutiveAcls + 1 ? 1 : 0;
        lastAclNumber = number;
        lastAcl = acl;
    }

    /** Stores an ACL that has no number yet, and returns its number. */
    long numberOf(AclList acl) {
        if (acl == AclList.OPEN) {
            return SnapshotFile.OPEN_ACL;
        }
        if (!Arrays.equals(acl.encoded(), lastAcl.encoded())) {
            putAcl(unusedAclNumber++, acl);
        }
        return lastAclNumber;
    }

    boolean hasAcl(long number) {
        return number == SnapshotFile.OPEN_ACL
                || number > 0 && number <= consecutiveAcls
                || acls.get(bytesOf(number)) != null;
    }

    public AclList aclOf(TreeNode node) {
        if (node.aclNumber == SnapshotFile.OPEN_ACL) {
            return AclList.OPEN;
        }
        if (node.aclNumber != lastAclNumber) {
            byte[] encoded = Objects.requireNonNull(acls.get(bytesOf(node.aclNumber)), "a znode has no ACL");
            try {
                lastAcl = AclList.of(new JuteReader(encoded).readAcls());
            } catch (MalformedRecordException e) {
                throw new IllegalStateException("a temporary file is damaged", e);
            }
            lastAclNumber = node.aclNumber;
        }
        return lastAcl;
    }

    /**
     * Visits all znodes in the order of the store's keys, in which siblings are adjacent. The visitor may change them.
     */
    void forEach(BiConsumer<String, TreeNode> visitor) {
        nodes.forEach(ALL, entry -> visitor.accept(TreeNode.pathIn(entry.value()), TreeNode.decode(entry.value())));
    }

    /** Visits the paths of the znodes of one owner. The visitor may change them. */
    void forEachOwnedBy(long owner, Consumer<String> visitor) {
        owned.forEach(bytesOf(owner), entry -> visitor.accept(new String(entry.value(), StandardCharsets.UTF_8)));
    }

    /** Visits each znode that has an owner. The visitor may change them. */
    void forEachOwned(BiConsumer<String, Long> visitor) {
        owned.forEach(
                ALL,
                entry -> visitor.accept(
                        new String(entry.value(), StandardCharsets.UTF_8),
                        ByteBuffer.wrap(entry.key()).getLong()));
    }

    /** Visits {@code top}, if it exists, and its descendants, depth first. It remembers only the current path. */
    public void walk(String top, Visitor visitor) {
        TreeNode first = get(top);
        if (first == null || !visitor.enter(top, first)) {
            return;
        }
        String parent = top;
        byte[] after = null;
        while (true) {
            keys.setChildrenOf(parent);
            ScratchMap.Entry child = nodes.next(currentKey(), after);
            if (child != null) {
                String path = TreeNode.pathIn(child.value());
                boolean descends = visitor.enter(path, TreeNode.decode(child.value()));
                parent = descends ? path : parent;
                after = descends ? null : child.key();
                continue;
            }
            visitor.leave(parent);
            if (parent.equals(top)) {
                return;
            }
            after = keyOf(parent);
            parent = Paths.parentOf(parent);
        }
    }

    private byte[] keyOf(String path) {
        keys.set(path);
        return currentKey();
    }

    private byte[] currentKey() {
        return Arrays.copyOf(keys.bytes(), keys.length());
    }

    /** The owner and a hash of the path. */
    private byte[] ownerKey(long owner, String path) {
        return ByteBuffer.allocate(Long.BYTES + NodeKeys.HASH_BYTES)
                .putLong(owner)
                .put(keys.setChildrenOf(path).bytes(), 0, NodeKeys.HASH_BYTES)
                .array();
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        closers.clear();
    }
}
