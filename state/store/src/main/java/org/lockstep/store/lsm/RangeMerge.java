package org.lockstep.store.lsm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.MergedCursor;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.TableWriter;

/**
 * Writes one new table of the base, from a range and all runs. It takes in neighbours if they are small, and ends
 * within a range that has grown too large, so it never needs much free space.
 */
@NullMarked
final class RangeMerge implements Merge {
    private final Version input;
    private final Pacing pacing;
    private final TableWriter out;
    private final long targetBytes;
    private final long splitBytes;
    private final int first;

    private int range;
    private MergedCursor cursor;

    /** The first key that the output does not cover; null for none. Set when the output is complete. */
    private byte @Nullable [] end;

    RangeMerge(Versions versions, int changedRange, Pacing pacing) {
        this.input = versions.current();
        this.pacing = pacing;
        targetBytes = versions.limits().tableBytes(input.tableBytes());
        long oldBytes = input.ranges().get(changedRange).bytes();
        splitBytes = oldBytes > targetBytes ? oldBytes / 5 * 3 : 2 * targetBytes;
        boolean followsSmall =
                changedRange > 0 && input.ranges().get(changedRange - 1).bytes() < targetBytes / 4;
        first = followsSmall ? changedRange - 1 : changedRange;
        range = first;
        cursor = open();
        out = versions.newTable(0, pacing);
    }

    private MergedCursor open() {
        return new MergedCursor(input.tablesOf(range), input.ranges().get(range).start(), input.endOf(range), pacing);
    }

    @Override
    public long sequence() {
        return input.newestSequence();
    }

    @Override
    public boolean step(int bytes) throws IOException {
        long limit = cursor.bytesRead() + bytes;
        while (cursor.bytesRead() < limit) {
            Block entry = cursor.next();
            if (entry == null) {
                return !openNextRange();
            }
            if (entry.isDeleted()) {
                continue;
            }
            if (out.bytes() >= splitBytes) {
                end = entry.copyKey();
                return true;
            }
            out.add(entry);
        }
        return false;
    }

    private boolean openNextRange() {
        end = input.endOf(range);
        if (end == null) {
            return false;
        }
        boolean isSmall = out.bytes() < targetBytes / 4 && range == first;
        if (!isSmall && out.bytes() + input.ranges().get(range + 1).bytes() > targetBytes) {
            return false;
        }
        range++;
        cursor = open();
        return true;
    }

    byte @Nullable [] end() {
        return end;
    }

    @Override
    public long writtenBytes() {
        return out.bytes();
    }

    @Override
    public Version finish(Version current) throws IOException {
        List<Version.Range> old = input.ranges();
        List<Version.Range> ranges = new ArrayList<>(old.subList(0, first));
        ranges.add(new Version.Range(old.get(first).start(), out.finish(), sequence()));
        if (end != null && Keys.isBefore(end, input.endOf(range))) {
            ranges.add(new Version.Range(
                    end, old.get(range).table(), old.get(range).sequence()));
        }
        ranges.addAll(old.subList(range + 1, old.size()));
        return current.withRanges(ranges).withoutMergedRuns();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
