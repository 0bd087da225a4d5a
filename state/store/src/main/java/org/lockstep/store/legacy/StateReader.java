package org.lockstep.store.legacy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.FreePages;
import org.lockstep.files.LeafCheck;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.state.Node;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.legacy.KnownGaps.Gap;

/**
 * Finds nodes and lists children within a read transaction that its caller holds. One thread at a time.
 *
 * <p>A node that is found has a checksum; one that is not has none, and a flipped bit in a key hides nodes, which could then be
 * created a second time. So a search is proven by the two entries between which it ends: a key that has misled it within a page is
 * one of these, and one in a page above has led it to entries that do not lie on both sides of what was looked for.
 * {@link LeafCheck} adds what no entry shows: that its page is an outdated copy, or hides other entries.
 */
final class StateReader implements AutoCloseable {
    /**
     * Larger values are not read again and again for the sake of their keys: a listing would take as long as all the children's data,
     * and each create between two of them as long as both.
     */
    private static final int SMALL_VALUE_BYTES_MAX = 4096;
    private static final int LARGE_PROVEN_MAX = 16_384;
    private static final long NO_LEAF = 0;

    private final Path file;
    private final Dbi<ByteBuffer> nodes;
    private final NodeKeys keys = new NodeKeys();
    private final NodeRecords records;
    private final LeafCheck leaves;
    private final DeltaReader deltas;
    private final LargeValueReader largeValues;
    private final KnownGaps gaps = new KnownGaps();
    private final ByteBuffer bound = ByteBuffer.allocateDirect(NodeKeys.KEY_BYTES_MAX);
    /** By {@link NodeRecords#fingerprint}. */
    private final Set<Long> largeProven = new HashSet<>();
    /** Kept, since every create looks for a node that is not there. Null until then. */
    private Cursor<ByteBuffer> probe;

    StateReader(LmdbEnv env, Dbi<ByteBuffer> nodes) {
        this.file = env.file();
        this.nodes = nodes;
        this.records = new NodeRecords(env.file());
        this.leaves = new LeafCheck(env);
        this.deltas = new DeltaReader(env.file());
        this.largeValues = new LargeValueReader(env.file());
    }

    /** To be called when the transaction of the following reads has begun, or was renewed. */
    void begin(Txn<ByteBuffer> txn, FreePages newestFreePages, Deltas stored, LargeValues large) {
        leaves.setFreePages(newestFreePages.ofCommit(txn.id()));
        deltas.begin(txn, stored);
        largeValues.begin(txn, large);
        gaps.clear();
    }

    Node find(Txn<ByteBuffer> txn, String path) {
        if (gaps.contains(keys.set(path))) {
            return null;
        }
        Node updated = findDelta(txn);
        if (updated != null) {
            return updated;
        }
        ByteBuffer key = keys.buffer();
        ByteBuffer value = nodes.get(txn, key);
        if (value != null && leaves.isInLeaf(value)) {
            leaves.requireCurrentKey(value);
            return records.decode(keys, value, largeValues);
        }
        boolean hasUpper = freshProbe(txn).get(key, GetOp.MDB_SET_RANGE);
        boolean found = hasUpper && probe.key().equals(key);
        // A cursor that was led to the page before the right one goes on and finds it; a checkpoint would not.
        if (found != (value != null)) {
            throw outOfOrder();
        }
        if (!found) {
            gaps.add(keys, proveSearch(txn, probe, hasUpper));
            return null;
        }
        leaves.requireCurrentKey(probe.key());
        return decode(value.duplicate()); // reading a large value moves the transaction's own buffer
    }

    private Node findDelta(Txn<ByteBuffer> txn) {
        ByteBuffer value = deltas.find(txn, keys.bytes(), keys.length());
        return value == null ? null : records.decode(keys, value, largeValues);
    }

    private Node decode(ByteBuffer value) {
        Node node = records.decode(keys, value, largeValues);
        leaves.requireCurrentValue(value);
        return node;
    }

    /** One that stands nowhere: else it would look in its page first, however it has come there. */
    private Cursor<ByteBuffer> freshProbe(Txn<ByteBuffer> txn) {
        if (probe == null) {
            probe = nodes.openCursor(txn);
        } else {
            probe.renew(txn);
        }
        return probe;
    }

    /** Goes to the first entry that is not before the current key; false when there is none. */
    private boolean seek(Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor) {
        proveSearch(txn, cursor, cursor.get(keys.buffer(), GetOp.MDB_SET_RANGE));
        return cursor.get(keys.buffer(), GetOp.MDB_SET_RANGE);
    }

    /** The cursor has looked for the current key, and stands at an entry if {@code hasUpper}; afterwards anywhere. */
    private Gap proveSearch(Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor, boolean hasUpper) {
        byte[] upper = hasUpper ? Gap.copyOf(provenKey(cursor)) : null;
        long upperLeaf = hasUpper ? currentLeaf(cursor) : NO_LEAF;
        boolean hasLower = hasUpper ? cursor.prev() : cursor.last();
        byte[] lower = hasLower ? Gap.copyOf(provenKey(cursor)) : null;
        long lowerLeaf = hasLower ? currentLeaf(cursor) : NO_LEAF;
        if (hasUpper && keys.compareTo(upper) > 0 || hasLower && keys.compareTo(lower) <= 0) {
            throw outOfOrder();
        }
        Gap gap = new Gap(lower, upper);
        if (hasUpper) {
            leaves.requireDistinctEntries(upperLeaf);
        }
        if (lowerLeaf != upperLeaf) { // rare, and only here can the end of a leaf, or a whole leaf, be missing
            if (hasLower) {
                leaves.requireDistinctEntries(lowerLeaf);
                leaves.requireFull(lowerLeaf);
            }
            proveNeighbours(txn, gap);
        }
        return gap;
    }

    private long currentLeaf(Cursor<ByteBuffer> cursor) {
        leaves.requireCurrentKey(cursor.key());
        return leaves.leafOf(cursor.key());
    }

    /**
     * A damaged number of a page leads a search to another leaf, and between the two sound keys at which it ends lie many leaves. A
     * search for each of the two goes to where it really is.
     */
    private void proveNeighbours(Txn<ByteBuffer> txn, Gap gap) {
        if (!standsAt(gap.lower() == null ? freshProbe(txn).first() : at(txn, gap.lower()).next(), gap.upper())
                || !standsAt(gap.upper() == null ? freshProbe(txn).last() : at(txn, gap.upper()).prev(), gap.lower())) {
            throw outOfOrder();
        }
    }

    private Cursor<ByteBuffer> at(Txn<ByteBuffer> txn, byte[] key) {
        if (!freshProbe(txn).get(bound.clear().put(key).flip(), GetOp.MDB_SET_KEY)) {
            throw outOfOrder();
        }
        return probe;
    }

    private boolean standsAt(boolean isAtAKey, byte[] key) {
        return Arrays.equals(isAtAKey ? Gap.copyOf(probe.key()) : null, key);
    }

    private DataDirectoryException outOfOrder() {
        return MetaPages.damaged(file, "the keys of its nodes are out of order");
    }

    private boolean next(Cursor<ByteBuffer> cursor) {
        boolean more = cursor.next();
        if (more && cursor.val().remaining() <= SMALL_VALUE_BYTES_MAX) {
            provenKey(cursor);
        }
        if (more) {
            leaves.requireCurrentKey(cursor.key());
        }
        return more;
    }

    private ByteBuffer provenKey(Cursor<ByteBuffer> cursor) {
        ByteBuffer key = cursor.key();
        ByteBuffer value = cursor.val();
        if (value.remaining() <= SMALL_VALUE_BYTES_MAX) {
            records.verify(key, value);
        } else if (!largeProven.contains(records.fingerprint(key, value))) {
            records.verify(key, value);
            if (largeProven.size() == LARGE_PROVEN_MAX) {
                largeProven.clear();
            }
            largeProven.add(records.fingerprint(key, value));
        }
        return key;
    }

    /** Call this before the transaction is closed. The reader can then begin another. */
    @Override
    public void close() {
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }

    /** See {@link LmdbState.Snapshot#children}. */
    Map<String, Node> children(Txn<ByteBuffer> txn, String path, String after, int bytesMax) {
        keys.setChildrenOf(path);
        byte[] parent = Arrays.copyOf(keys.bytes(), keys.length());
        String prefix = path.length() == 1 ? path : path + "/";
        if (after != null) {
            keys.set(after);
        }
        Map<String, Node> found = new LinkedHashMap<>();
        int bytes = 0;
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            boolean more = seek(txn, cursor) && (after == null || next(cursor));
            while (more && bytes < bytesMax && NodeKeys.isBelow(parent, cursor.key())) {
                ByteBuffer value = cursor.val();
                String child = prefix
                        + (NodeKeys.isHashed(cursor.key()) ? records.longName(value) : NodeKeys.wholeName(cursor.key()));
                keys.set(child);
                Node updated = findDelta(txn);
                Node node = updated != null ? updated : decode(value);
                found.put(child, node);
                bytes += cursor.key().remaining() + (node.hasLargeData() ? node.data.length : value.remaining());
                more = next(cursor);
            }
        }
        return found;
    }

    void forEachChild(Txn<ByteBuffer> txn, String path, Consumer<String> visitor) {
        someChildren(txn, path, null, name -> {
            visitor.accept(name);
            return true;
        });
    }

    /** See {@link LmdbState#someChildren}. */
    String someChildren(Txn<ByteBuffer> txn, String path, String from, Predicate<String> visitor) {
        keys.setChildrenOf(path);
        byte[] parent = Arrays.copyOf(keys.bytes(), keys.length()); // the visitor may look for nodes, which changes the keys
        if (from != null) {
            keys.set((path.length() == 1 ? path : path + "/") + from);
        }
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            boolean wanted = true;
            boolean more = seek(txn, cursor);
            while (more && NodeKeys.isBelow(parent, cursor.key())) {
                String name = NodeKeys.isHashed(cursor.key()) ? records.longName(cursor.val()) : NodeKeys.wholeName(cursor.key());
                if (!wanted) {
                    return name;
                }
                wanted = visitor.test(name);
                more = next(cursor);
            }
        }
        return null;
    }
}
