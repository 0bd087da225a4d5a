package org.lockstep.backup;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Is told what disk space a restore is about to take. Each method may throw to stop the restore. */
@NullMarked
interface RestoreSpace {
    /** For a client, which cannot see the servers' disks. */
    RestoreSpace UNCHECKED = new RestoreSpace() {};

    default void beforeTemporaryWrite(long bytes) {}

    /**
     * @param backupBytes the size of all znodes to restore
     * @param missingBytes how much of that the server lacks, which costs a request for each znode to find out
     */
    default void beforeFirstChange(LongSupplier backupBytes, LongSupplier missingBytes) {}

    /** The tree is about to grow by this much. */
    default void beforeGrowth(long bytes) {}
}
