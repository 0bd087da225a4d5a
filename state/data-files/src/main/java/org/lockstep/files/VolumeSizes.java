package org.lockstep.files;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The total sizes of the file systems of the state and the log, which may be the same one. */
@NullMarked
public record VolumeSizes(long stateBytes, long logBytes) {
    /** The default reserve takes at most one in this many bytes of a volume. */
    private static final int RESERVE_SHARES = 16;

    /** Space for the largest usual request, and for the log of deletes and sessions. */
    private static final long MIN_RESERVE_BYTES = 4 << 20;

    /** Measures anew, because a volume can be enlarged while it is in use. */
    public static VolumeSizes of(DataFiles files) {
        return of(files.path(), files.logPath());
    }

    public static VolumeSizes of(Path dataDir, Path dataLogDir) {
        return new VolumeSizes(FreeBytes.totalAt(dataDir), FreeBytes.totalAt(dataLogDir));
    }

    /** Lowers the default reserve to suit the smaller volume. In whole MiB, because ZFS's sizes always fluctuate. */
    public long scaleReserve(long defaultBytes) {
        long mebibytes = Math.min(stateBytes, logBytes) / RESERVE_SHARES >> 20;
        return Math.min(defaultBytes, Math.max(MIN_RESERVE_BYTES, mebibytes << 20));
    }

    /** How much of the fuller volume is used, claimed or reserved. It is 100 exactly while writes are refused. */
    public int usedPercent(DiskSpace space) {
        if (space.isLow()) {
            return 100;
        }
        DiskSpace.Usage usage = space.usage();
        double stateLeft = space.stateBytes() - usage.claimedBytes() - space.reserveBytes();
        double logLeft = space.logBytes() - space.reserveBytes();
        double used = 1 - Math.min(stateLeft / stateBytes, logLeft / logBytes);
        return (int) Math.max(0, Math.min(99, 100 * used));
    }
}
