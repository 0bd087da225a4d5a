package org.lockstep.files;

import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The disk space that optional work may take beside a running server, without any client's write being refused. Each
 * call measures anew, because such work can fill a disk between two of the server's own measurements.
 *
 * @param budget supplies the server's reserve and claims
 */
@NullMarked
public record SpareSpace(Path dataDir, Path dataLogDir, Supplier<DiskSpace> budget) {
    /** How much two measurements of one busy disk may differ. */
    private static final long JITTER_BYTES = 4 << 20;

    /** How much the state may grow. */
    public long forState() {
        return forStateWith(FreeBytes.at(dataDir));
    }

    /** The same for a server that has our reserve and claims, and this much free space. */
    public long forStateWith(long freeBytes) {
        DiskSpace space = budget.get();
        return Math.max(0, freeBytes - space.claimedBytes() - space.comfortableBytes());
    }

    /** How much may be written to {@code directory}, which can be on any disk. */
    public long forFilesIn(Path directory) {
        long freeBytes = FreeBytes.at(directory);
        if (isSameDisk(freeBytes, dataDir)) {
            return forStateWith(freeBytes);
        }
        long keptBytes =
                isSameDisk(freeBytes, dataLogDir) ? budget.get().comfortableBytes() : DiskSpace.MIN_MARGIN_BYTES;
        return Math.max(0, freeBytes - keptBytes);
    }

    /** Device numbers do not tell: overlays, btrfs subvolumes and ZFS datasets have their own, but share free space. */
    private static boolean isSameDisk(long freeBytes, Path other) {
        return Math.abs(freeBytes - FreeBytes.at(other)) <= JITTER_BYTES;
    }
}
