package org.lockstep.store.lsm;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.KeyFilter;
import org.lockstep.store.table.MergedCursor;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;

/** Reads the keys of a {@link Version} that have a value, in order. */
@NullMarked
final class Scan {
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
