package org.lockstep.store.lsm;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.table.MergedCursor;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;

/** One pass over the base, or a part of it, that merges the runs into each range that they change. */
@NullMarked
final class Sweep {
    private final Versions versions;
    private final long goal;
    private final long baseBytesBefore;
    private final byte @Nullable [] end;

    /** Null after the last range. */
    private byte @Nullable [] position;

    /** @param end null for all keys from {@code start} on */
    Sweep(Versions versions, byte[] start, byte @Nullable [] end) {
        this.versions = versions;
        this.goal = versions.current().newestSequence();
        this.baseBytesBefore = versions.current().baseBytes();
        this.position = start;
        this.end = end;
    }

    /** Runs up to this sequence are gone after a full sweep. */
    long goal() {
        return goal;
    }

    /** How much it has added to the base so far. */
    long grownBytes() {
        return Math.max(0, versions.current().baseBytes() - baseBytesBefore);
    }

    /** The merge of the next changed range; null at the end. Unchanged ranges are marked as merged on the way. */
    @Nullable
    RangeMerge next(Pacing pacing) {
        while (position != null) {
            Version version = versions.current();
            int index = version.rangeOf(position, position.length);
            Version.Range range = version.ranges().get(index);
            if (isRestOfSplit(range, pacing)) { // even if it is unchanged, or its table would keep the other part too
                position = version.endOf(index);
                return new RangeMerge(versions, index, pacing);
            }
            if (!Keys.isBefore(position, end)) {
                break;
            }
            position = version.endOf(index);
            if (range.sequence() >= goal) {
                continue;
            }
            if (new MergedCursor(version.runsAbove(index), range.start(), position, pacing).next() != null) {
                return new RangeMerge(versions, index, pacing);
            }
            List<Version.Range> ranges = new ArrayList<>(version.ranges());
            ranges.set(index, new Version.Range(range.start(), range.table(), version.newestSequence()));
            versions.replace(version.withRanges(ranges));
        }
        return null;
    }

    private static boolean isRestOfSplit(Version.Range range, Pacing pacing) {
        Table table = range.table();
        return table != null && new MergedCursor(List.of(table), Keys.FIRST, range.start(), pacing).next() != null;
    }

    /** The merge is committed. Without this call, the sweep goes on after the range that it was started for. */
    void merged(RangeMerge merge) {
        position = merge.end();
    }
}
