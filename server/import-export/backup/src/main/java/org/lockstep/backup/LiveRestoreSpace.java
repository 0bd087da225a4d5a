package org.lockstep.backup;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.SpareSpace;
import org.lockstep.zkfiles.io.ScratchFile;

/** Keeps one {@link LiveRestore} within the {@link SpareSpace}, so that other clients can go on writing. */
@NullMarked
public final class LiveRestoreSpace implements RestoreSpace {
    /** Space is checked in such steps. Less is always allowed, so that a small backup can replace a full tree. */
    private static final long STEP_BYTES = 1 << 20;

    /** New data is also in the log at first, and merges claim space for a copy of it. */
    private static final int COPIES = 2;

    private final Path directory = ScratchFile.defaultDirectory();
    private final SpareSpace spare;
    private final Map<Integer, Long> freeBytesOfOthers;
    private long temporaryBytes;
    private long grownBytes;
    private boolean hasBegun;

    /** The restore does not fit. The message says whether anything was changed, and what helps. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ExceededException(String message) {
            super(message);
        }
    }

    /** @param freeBytesOfOthers by server id */
    public LiveRestoreSpace(SpareSpace spare, Map<Integer, Long> freeBytesOfOthers) {
        this.spare = spare;
        this.freeBytesOfOthers = freeBytesOfOthers;
    }

    /** Throws unless the temporary files can grow by this much. */
    public void checkTemporarySpace(long bytes) {
        if (!crossesStep(temporaryBytes, bytes)) {
            return;
        }
        long spareBytes = spare.forFilesIn(directory);
        if (bytes > spareBytes) {
            throw exceeded(
                    "the temporary files need at least " + megabytesUp(temporaryBytes + bytes) + " MB, and " + directory
                            + " cannot spare that; free up space there, choose another disk with JVMFLAGS=-Djava.io.tmpdir=DIR,"
                            + " or run zkRestore.sh --subtree / --delete on another machine");
        }
    }

    @Override
    public void beforeTemporaryWrite(long bytes) {
        checkTemporarySpace(bytes);
        temporaryBytes += bytes;
    }

    @Override
    public void beforeFirstChange(LongSupplier backupBytes, LongSupplier missingBytes) {
        String fullest = "this server";
        long spareBytes = spare.forState();
        for (Map.Entry<Integer, Long> other : freeBytesOfOthers.entrySet()) {
            long otherBytes = spare.forStateWith(other.getValue());
            if (otherBytes < spareBytes) {
                fullest = "server " + other.getKey();
                spareBytes = otherBytes;
            }
        }
        if (COPIES * backupBytes.getAsLong() > spareBytes) {
            long bytes = missingBytes.getAsLong();
            if (bytes >= STEP_BYTES && COPIES * bytes > spareBytes) {
                throw exceeded(
                        "the restored znodes need about " + megabytesUp(COPIES * bytes) + " MB on each server, but "
                                + fullest + " can spare only " + (spareBytes >> 20) + " MB during the restore;"
                                + " enlarge the disk of its dataDir, or first delete znodes that the snapshot does not have");
            }
        }
        hasBegun = true;
    }

    /** The estimate may be wrong, and others use the disk too. */
    @Override
    public void beforeGrowth(long bytes) {
        if (crossesStep(grownBytes, bytes) && bytes > spare.forState()) {
            throw exceeded("the disk of " + spare.dataDir() + " is nearly full; enlarge it, or free up space there");
        }
        grownBytes += bytes;
    }

    private static boolean crossesStep(long totalBytes, long addedBytes) {
        return addedBytes >= STEP_BYTES - totalBytes % STEP_BYTES;
    }

    private static long megabytesUp(long bytes) {
        return ((bytes - 1) >> 20) + 1;
    }

    private ExceededException exceeded(String reason) {
        return new ExceededException(
                hasBegun
                        ? "the restore is incomplete because " + reason
                                + "; then send the same snapshot again to resume"
                        : "nothing was changed because " + reason);
    }
}
