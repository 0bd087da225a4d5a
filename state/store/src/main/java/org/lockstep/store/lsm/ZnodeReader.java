package org.lockstep.store.lsm;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.FileRange;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;

/** Finds and lists znodes in any {@link Version}. Not thread-safe, but a visitor may call {@link #find}. */
@NullMarked
final class ZnodeReader {
    /** A listing returns after skipping this many deletion marks, so that other clients get their turn. */
    private static final int MAX_MARKS = 4096;

    private final NodeKeys keys = new NodeKeys();
    private final byte[] key = new byte[NodeKeys.KEY_BYTES_MAX + 1];
    private final Lookup lookup = new Lookup();
    private final NodeRecords records;
    private final @Nullable Pacing pacing;
    private final SkipListener skips;

    /** Hears of listings that had to skip more deletion marks than they found children. */
    interface SkipListener {
        void skipped(byte[] group, long marks);
    }

    /** @param pacing null if clients wait for the reads */
    ZnodeReader(NodeRecords records, @Nullable Pacing pacing, SkipListener skips) {
        this.records = records;
        this.pacing = pacing;
        this.skips = skips;
    }

    @Nullable
    Node find(Version version, String path) {
        Block entry = entryOf(version, path);
        return entry == null ? null : decode(version, entry);
    }

    private @Nullable Block entryOf(Version version, String path) {
        keys.set(path);
        key[0] = EntrySink.ZNODES;
        System.arraycopy(keys.bytes(), 0, key, 1, keys.length());
        return version.find(lookup, key, keys.length() + 1);
    }

    /** The first thing that {@link #find} would read from the disk; null if it needs only the page cache. */
    @Nullable
    FileRange missingForZnode(Version version, String path) {
        Block entry;
        FileRange missed;
        lookup.beginProbe();
        try {
            entry = entryOf(version, path);
        } finally {
            missed = lookup.endProbe();
        }
        if (entry == null || version.values().isEmpty()) {
            return missed;
        }
        LargeValue value = records.largeValueOf(Keys.inner(entry), entry.value());
        return value == null ? null : version.fileOf(value).missing(value);
    }

    /** As {@link #missingForZnode}, for a listing of its children. */
    @Nullable
    FileRange missingForChildren(Version version, String path) {
        FileRange missed = missingForZnode(version, path);
        if (missed != null || isLeaf(version, path)) {
            return missed;
        }
        return Scan.missingForGroup(version, Keys.of(keys.setChildrenOf(path)));
    }

    /** Whether the znode is stored, and has no children. */
    boolean isLeaf(Version version, String path) {
        Node node = find(version, path);
        return node != null && node.childCount == 0;
    }

    private Node decode(Version version, Block entry) {
        return records.decode(keys, entry.value(), value -> version.read(value, pacing));
    }

    /** See {@link StateBase#someChildren}. */
    @Nullable
    String someChildren(Version version, String path, @Nullable String from, Predicate<String> visitor) {
        byte[] group = Keys.of(keys.setChildrenOf(path));
        byte[] start = from == null ? group : Keys.of(keys.set(pathOf(path, from)));
        Scan scan = new Scan(version, start, group, pacing);
        long found = 0;
        long marks = 0;
        boolean wanted = true;
        Block entry = scan.nextOrMark();
        for (; entry != null; entry = scan.nextOrMark()) {
            if (entry.isDeleted()) {
                // The mark of a very long name does not have all of it, so the listing cannot resume there.
                if (++marks > MAX_MARKS && !NodeKeys.isHashed(Keys.inner(entry))) {
                    break;
                }
            } else if (wanted) {
                wanted = visitor.test(nameOf(entry));
                found++;
            } else {
                break;
            }
        }
        if (marks > found) {
            skips.skipped(group, marks);
        }
        return entry == null ? null : entry.isDeleted() ? NodeKeys.wholeName(Keys.inner(entry)) : nameOf(entry);
    }

    void forEachChild(Version version, String path, Consumer<String> visitor) {
        byte[] group = Keys.of(keys.setChildrenOf(path));
        Scan scan = new Scan(version, group, group, pacing);
        for (Block entry = scan.next(); entry != null; entry = scan.next()) {
            visitor.accept(nameOf(entry));
        }
    }

    /** See {@link StateSnapshot#children}. */
    Map<String, Node> children(Version version, String path, @Nullable String after, int bytesMax) {
        byte[] group = Keys.of(keys.setChildrenOf(path));
        byte[] start = after == null ? group : Arrays.copyOf(Keys.of(keys.set(after)), keys.length() + 2);
        Scan scan = new Scan(version, start, group, pacing);
        Map<String, Node> found = new LinkedHashMap<>();
        long bytes = 0;
        for (Block entry = scan.next(); entry != null; entry = bytes < bytesMax ? scan.next() : null) {
            String child = pathOf(path, nameOf(entry));
            keys.set(child);
            Node node = decode(version, entry);
            found.put(child, node);
            bytes += child.length() + entry.entryBytes() + (node.hasLargeData() ? node.dataLength() : 0);
        }
        return found;
    }

    void forEach(Version version, StateBase.Table table, StateBase.EntryVisitor visitor) {
        byte[] prefix = {(byte) EntrySink.numberOf(table)};
        Scan scan = new Scan(version, prefix, prefix, pacing);
        for (Block entry = scan.next(); entry != null; entry = scan.next()) {
            byte[] whole = entry.copyKey();
            visitor.entry(Arrays.copyOfRange(whole, 1, whole.length), CheckedValues.contentOf(entry.value()));
        }
    }

    private String nameOf(Block entry) {
        return records.nameOf(Keys.inner(entry), entry.value());
    }

    private static String pathOf(String parent, String name) {
        return parent.length() == 1 ? parent + name : parent + "/" + name;
    }
}
