package org.lockstep.log.order;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.log.order.OpenSegments.Segment;

/**
 * Chooses the records that go to a segment: a write-ahead file in which large slots stay for good, so that they are
 * written only once. LMDB gets a {@link SlotReference} instead of a copy. See docs/internals/storage.md.
 *
 * <p>These choices affect only speed. {@link ReuseRule} keeps a record safe wherever it goes. The appending thread
 * calls everything, unless a method says otherwise.
 */
@NullMarked
final class Segments {
    /** Small records follow a large one into its segment, because fsyncing two files would take twice as long. */
    static final int SMALL_RECORDS_AFTER_LARGE = 16;

    /** Open segments are sealed after this many checkpoints without a large slot. */
    static final int MAX_UNUSED_CHECKPOINTS = 5;

    /** A slot is large if it fills at least this fraction of a segment. */
    private static final int LARGE_SLOTS_PER_SEGMENT = 512;

    private final DiskLog disk;
    private final OpenSegments open;
    private final int segmentBytes;
    private volatile @Nullable Segment active;
    private long checkpointOfLastLarge;
    private int smallRecordsLeft;

    /** @param segmentBytes 0 uses no segments */
    Segments(DiskLog disk, OpenSegments open, int segmentBytes) {
        this.disk = disk;
        this.open = open;
        this.segmentBytes = segmentBytes;
    }

    /** The files. Any thread. */
    OpenSegments open() {
        return open;
    }

    /** Whether the slot belongs in a segment, if the policy is {@code durable}. */
    boolean isLarge(Slot slot) {
        return slot.payload().length >= segmentBytes / LARGE_SLOTS_PER_SEGMENT && segmentBytes > 0;
    }

    /** Whether large slots currently go to segments. Any thread. */
    boolean isInUse() {
        return open.hasRoom() && active != null;
    }

    /** The segment that takes the next record, or null if it must go to {@code tail.0} or {@code tail.1}. */
    @Nullable
    Segment choose(int recordBytes, boolean isLarge) {
        Segment current = active;
        boolean fits = current != null && current.file().endBytes() + recordBytes <= segmentBytes;
        long checkpoint = disk.segmentFiles().checkpoints();
        if (isLarge) {
            smallRecordsLeft = SMALL_RECORDS_AFTER_LARGE;
            checkpointOfLastLarge = checkpoint;
            if (!fits) {
                retireActive();
                active = open.takeSpare();
            }
            return active;
        }
        if (checkpoint - checkpointOfLastLarge > MAX_UNUSED_CHECKPOINTS) {
            retireAll(); // or a burst of large writes would cost their disk space for good
            return null;
        }
        smallRecordsLeft = fits ? Math.max(-1, smallRecordsLeft - 1) : -1;
        return smallRecordsLeft >= 0 ? current : null;
    }

    /** No open segment takes another record. Also for another thread, while nobody appends. */
    void retireAll() {
        retireActive();
        open.retireSpares();
    }

    private void retireActive() {
        Segment current = active;
        if (current != null) {
            active = null;
            open.retire(current);
        }
    }
}
