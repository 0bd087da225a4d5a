package org.lockstep.store.common;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DiskSpace;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.tables.ContentCheck;

/**
 * The state on disk, in one of its formats.
 *
 * <p>The methods of {@link StateBase} belong to the state machine's thread. Writing and merging belong to one other
 * thread. The rest may be called from any thread.
 */
@NullMarked
public interface Store extends StateBase, AutoCloseable {
    /** The {@link #mergeBacklog} at which no further write is admitted. */
    long WRITERS_WAIT = Integer.MAX_VALUE;

    /** The mark of the last checkpoint; null before the first. */
    byte @Nullable [] mark();

    /**
     * Writes {@code checkpoint} atomically and durably.
     *
     * @throws org.lockstep.ensemble.core.LogFailedException if the disk fails; the process must then stop
     */
    void writeWithoutMerging(Checkpoint checkpoint);

    /** Writes {@code checkpoint}, and does all background work that is due. */
    default void write(Checkpoint checkpoint) {
        writeWithoutMerging(checkpoint);
        while (isMergeDue()) {
            mergeStep();
        }
    }

    /** Whether {@link #mergeStep} may have something to do. */
    boolean isMergeDue();

    /** Does a short step of background work. It fails as a checkpoint does. */
    void mergeStep();

    /** How far merges have fallen behind, as a number of small updates. Writers are slowed accordingly. */
    long mergeBacklog();

    /** The number of stored updates that are not merged yet. */
    long unmergedEntries();

    /**
     * A view of the last checkpoint.
     *
     * @param growthBytesMax how much disk space it may keep from being reused before it is aborted
     */
    StateSnapshot snapshot(long growthBytesMax);

    /** The last checkpoint in {@link StateChunks}; null before the first. The limit is that of {@link #snapshot}. */
    @Nullable
    OutgoingState export(int chunkBytes, long growthBytesMax);

    /** Whether a snapshot, export or check is open. */
    boolean isPinned();

    /**
     * Checks all of the last checkpoint, while others read and write.
     *
     * @param growthBytesMax as for {@link #snapshot}
     * @return null if it was aborted, or is no longer wanted
     * @throws org.lockstep.files.DataDirectoryException if the state is damaged
     */
    ContentCheck.@Nullable Result check(long growthBytesMax, BooleanSupplier isWanted);

    /** Checks the state now, and treats a wrong content digest as damage. */
    default void check() {
        ContentCheck.Result content = check(Long.MAX_VALUE, () -> true);
        if (content != null && content.mismatch()) {
            throw reportContentMismatch();
        }
    }

    /** Reports a wrong content digest as damage, and returns what the listener was told. */
    RuntimeException reportContentMismatch();

    StateHealth health();

    @Override
    default void suspect(RuntimeException symptom) {
        health().reportSuspicion(symptom);
    }

    /** Merges and snapshots adapt to the free space that was last reported here. */
    void setDiskSpace(DiskSpace space);

    /** The size of the files. */
    long usedBytes();

    /** The part of {@link #usedBytes} that new znodes can reuse. */
    long freeBytes();

    /** At most how much disk space a checkpoint needs to change this many znodes, besides their own size. */
    long copiedBytes(int changedNodes);

    @Override
    void close();
}
