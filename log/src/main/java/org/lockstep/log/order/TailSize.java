package org.lockstep.log.order;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how large a write-ahead file may get before appends turn to the other one.
 *
 * <p>Small files keep restarts and view changes short. Under bulk writes, the files of a server that is alone in its
 * view are made so large that a checkpoint usually passes a slot before its file is needed again. Such a slot is never
 * copied into LMDB, which saves writing it twice. The thread that appends calls everything but {@link #isBulk}.
 */
@NullMarked
final class TailSize {
    static final int BULK_RECORD_BYTES = 128 << 10;

    /** The disk must have room for this many large files. */
    private static final int SPARE_FILES = 16;

    private final int smallBytes;
    private final int bulkBytes;
    private final LongSupplier usableDiskBytes;
    private long bytesInSmallRecords;
    private long bytesInBulkRecords;
    private volatile boolean bulk;

    /** @param bulkBytes 0 keeps the files small */
    TailSize(int smallBytes, int bulkBytes, LongSupplier usableDiskBytes) {
        this.smallBytes = smallBytes;
        this.bulkBytes = bulkBytes;
        this.usableDiskBytes = usableDiskBytes;
    }

    int fileBytes() {
        return bulk ? bulkBytes : smallBytes;
    }

    /** How full the current file is when the other one should be freed. */
    int foldAtBytes() {
        return bulk ? bulkBytes - bulkBytes / 8 : smallBytes / 4;
    }

    boolean isBulk() {
        return bulk;
    }

    void appended(int recordBytes, boolean isAlone) {
        if (isAlone && recordBytes >= BULK_RECORD_BYTES) {
            bytesInBulkRecords += recordBytes;
        } else {
            bytesInSmallRecords += recordBytes;
        }
        if (!isAlone && bulk) {
            bulk = false;
        }
    }

    /** A file is full: what it holds decides the size of the next. */
    void turned() {
        bulk = bulkBytes > 0
                && bytesInBulkRecords > bytesInSmallRecords
                && usableDiskBytes.getAsLong() > (long) SPARE_FILES * bulkBytes;
        bytesInBulkRecords = 0;
        bytesInSmallRecords = 0;
    }
}
