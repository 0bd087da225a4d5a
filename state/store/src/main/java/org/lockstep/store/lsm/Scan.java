package org.lockstep.store.lsm;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.FileRange;
import org.lockstep.store.table.KeyFilter;
import org.lockstep.store.table.MergedCursor;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;

/** Reads the keys of a {@link Version} that have a value, in order. */
@NullMarked
final class Scan {
    // Limits of about 64 MiB for the base, and of 16 MiB for one table. The rest of a longer listing is read in
    // sequence, in time slices.
    private static final int MAX_FETCHED_RANGES = 8;
    private static final int MAX_FETCHED_BLOCKS = 8192;

    private final Version version;
    private final byte @Nullable [] prefix;
    private final byte @Nullable [] end;
    private final @Nullable Pacing pacing;
    private int range;
    private @Nullable MergedCursor cursor;

    /**
     * Starts at the first key that is not below {@code from}.
     *
     * @param prefix what all wanted keys start with; null for all keys
     * @param pacing null if a client waits for the entries
     */
    Scan(Version version, byte[] from, byte @Nullable [] prefix, @Nullable Pacing pacing) {
        this.version = version;
        this.prefix = prefix;
        this.end = prefix == null ? null : Keys.after(prefix);
        this.pacing = pacing;
        this.range = version.rangeOf(from, from.length);
        this.cursor = open(from);
    }

    /** The first blocks that a scan of one group of keys would read from the disk; null if there are none. */
    static @Nullable FileRange missingForGroup(Version version, byte[] group) {
        byte[] end = Keys.after(group);
        long hash = KeyFilter.hash(group, group.length);
        int first = version.rangeOf(group, group.length);
        int last = Math.min(version.rangeOf(end, end.length), first + MAX_FETCHED_RANGES - 1);
        for (int range = first; range <= last; range++) {
            for (Table table : version.tablesOf(range)) {
                FileRange missed = table.mayContain(hash) ? table.missingBlocks(group, end, MAX_FETCHED_BLOCKS) : null;
                if (missed != null) {
                    return missed;
                }
            }
        }
        return null;
    }

    private MergedCursor open(byte[] from) {
        List<Table> tables = version.tablesOf(range);
        if (prefix != null && prefix.length == KeyFilter.GROUP_BYTES) {
            long group = KeyFilter.hash(prefix, prefix.length);
            tables.removeIf(table -> !table.mayContain(group));
        }
        byte[] nextStart = nextStart();
        return new MergedCursor(tables, from, nextStart == null ? end : nextStart, pacing);
    }

    /** Null if no later range has wanted keys. */
    private byte @Nullable [] nextStart() {
        byte[] start = version.endOf(range);
        return start != null && Keys.isBefore(start, end) ? start : null;
    }

    /** The next entry that has a value, valid until the next call; null at the end. */
    @Nullable
    Block next() {
        Block entry = nextOrMark();
        while (entry != null && entry.isDeleted()) {
            entry = nextOrMark();
        }
        return entry;
    }

    /** As {@link #next}, but it also stops at deletion marks. */
    @Nullable
    Block nextOrMark() {
        while (cursor != null) {
            Block entry = cursor.next();
            if (entry != null) {
                return entry;
            }
            byte[] start = nextStart();
            range++;
            cursor = start == null ? null : open(start);
        }
        return null;
    }
}
