package org.lockstep.store.lsm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.KeyFilter;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.StoredFile;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.ValueFile;

/**
 * The files that make up the state at one checkpoint. Immutable.
 *
 * <p>The <i>base</i> divides the keys into {@link Range ranges} with one table each. A checkpoint adds a {@link Run}: a
 * table with its changes. The value of a key is in the newest run that has the key and is newer than the key's range,
 * or else in the range's table.
 *
 * @param entries the number of keys that have a value
 * @param ranges in key order; the first starts at {@link Keys#FIRST}
 * @param runs newest first
 * @param values by file number
 */
@NullMarked
record Version(
        byte @Nullable [] mark,
        byte @Nullable [] contentDigest,
        long entries,
        List<Range> ranges,
        List<Run> runs,
        Map<Long, Values> values) {
    static final Version EMPTY =
            new Version(null, null, 0, List.of(new Range(Keys.FIRST, null, 0)), List.of(), Map.of());

    /**
     * The keys from {@code start} up to the next range.
     *
     * @param table may also have keys below {@code start}, which are outdated; null for no keys
     * @param sequence the newest run that is merged into the table
     */
    record Range(byte[] start, @Nullable Table table, long sequence) {
        long bytes() {
            return table == null ? 0 : table.bytes();
        }
    }

    /**
     * The changes of one or more successive checkpoints.
     *
     * @param sequence higher for newer runs
     * @param addedBytes about how much its new keys will add to the base
     * @param deletedBytes about how much its deletions will free
     */
    record Run(Table table, long sequence, long addedBytes, long deletedBytes) {}

    /** A value file, and the total length of its values that are in use. */
    record Values(ValueFile file, long liveBytes) {
        /** A difference that is too small to be a value comes from the headers. */
        long obsoleteBytes() {
            long bytes = file.dataBytes() - liveBytes;
            return bytes < Node.LARGE_DATA_BYTES ? 0 : bytes;
        }
    }

    Version withRanges(List<Range> next) {
        return new Version(mark, contentDigest, entries, List.copyOf(next), runs, values);
    }

    Version withRuns(List<Run> next) {
        return new Version(mark, contentDigest, entries, ranges, List.copyOf(next), values);
    }

    /** Drops the runs that every range has merged. */
    Version withoutMergedRuns() {
        long merged = ranges.stream().mapToLong(Range::sequence).min().orElseThrow();
        return withRuns(runs.stream().filter(run -> run.sequence() > merged).toList());
    }

    int rangeOf(byte[] key, int length) {
        int low = 1;
        int high = ranges.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            byte[] start = ranges.get(middle).start();
            if (Arrays.compareUnsigned(start, 0, start.length, key, 0, length) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** The start of the next range; null for the last. */
    byte @Nullable [] endOf(int range) {
        return range + 1 < ranges.size() ? ranges.get(range + 1).start() : null;
    }

    /** The entry of {@code key}, valid until {@code lookup} is used again; null if it has no value. */
    @Nullable
    Block find(Lookup lookup, byte[] key, int length) {
        Range range = ranges.get(rangeOf(key, length));
        long hash = KeyFilter.hash(key, length);
        for (int i = 0; i < runs.size() && runs.get(i).sequence() > range.sequence(); i++) {
            Table table = runs.get(i).table();
            Block entry = table.mayContain(hash) ? lookup.find(table, key, length) : null;
            if (entry != null) {
                return entry.isDeleted() ? null : entry;
            }
        }
        return range.table() == null ? null : lookup.find(range.table(), key, length);
    }

    /** The tables of the runs that this range has not merged, newest first, in a list that the caller owns. */
    List<Table> runsAbove(int range) {
        List<Table> tables = new ArrayList<>();
        for (Run run : runs) {
            if (run.sequence() > ranges.get(range).sequence()) {
                tables.add(run.table());
            }
        }
        return tables;
    }

    /** As {@link #runsAbove}, followed by the range's own table. */
    List<Table> tablesOf(int range) {
        List<Table> tables = runsAbove(range);
        Table own = ranges.get(range).table();
        if (own != null) {
            tables.add(own);
        }
        return tables;
    }

    /** @param pacing null for a read that a client waits for */
    byte[] read(LargeValue value, @Nullable Pacing pacing) {
        return fileOf(value).read(value, pacing);
    }

    ValueFile fileOf(LargeValue value) {
        return Objects.requireNonNull(values.get(ValueFile.numberOf(value)), "a znode refers to an unlisted value file")
                .file();
    }

    /** In a list that the caller owns. */
    List<StoredFile> files() {
        List<StoredFile> files = new ArrayList<>();
        runs.forEach(run -> files.add(run.table()));
        for (Range range : ranges) {
            if (range.table() != null) {
                files.add(range.table());
            }
        }
        values.values().forEach(each -> files.add(each.file()));
        return files;
    }

    long newestSequence() {
        return runs.isEmpty() ? 0 : runs.get(0).sequence();
    }

    long baseBytes() {
        return ranges.stream().mapToLong(Range::bytes).sum();
    }

    long runBytes() {
        return sumOfRuns(run -> run.table().bytes());
    }

    long tableBytes() {
        return baseBytes() + runBytes();
    }

    long sumOfValues(ToLongFunction<Values> amount) {
        return values.values().stream().mapToLong(amount).sum();
    }

    long sumOfRuns(ToLongFunction<Run> amount) {
        return runs.stream().mapToLong(amount).sum();
    }
}
