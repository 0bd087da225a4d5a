package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.sessions.DiskLevel;

/**
 * One measurement of this server's disk. If the state and the log have a disk each, it describes the fuller one.
 *
 * @param unclaimedBytes the part of {@code freeBytes} that merges and deletes do not need
 * @param reserveBytes {@code diskReserveBytes}
 * @param stateOnlyBytes further space that only znodes can use, on their own disk
 * @param logOnlyBytes further space that only the log can use, on its own disk
 * @param logFileBytes the size of {@code log.mdb}
 * @param isOneDisk whether the state and the log take their space from the same disk or pool
 * @param releasableBytes what the reserve file would give up for a catch-up
 * @param releasedBytes what that file lacks of its full size, for instance because a start has shrunk it
 * @param checkpointsFail whether the disk refuses them, whatever it reports as free
 */
@NullMarked
public record FreeSpace(
        DiskLevel level,
        long freeBytes,
        long unclaimedBytes,
        long reserveBytes,
        long stateOnlyBytes,
        long logOnlyBytes,
        long logFileBytes,
        boolean isOneDisk,
        long releasableBytes,
        long releasedBytes,
        boolean checkpointsFail) {
    public static final FreeSpace UNLIMITED =
            new FreeSpace(DiskLevel.NORMAL, Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, 0, 0, true, 0, 0, false);

    private static final long VOTE_BYTES_MAX = 4 << 20;

    boolean isLow() {
        return level.isLow();
    }

    boolean hasReserves(int count) {
        return unclaimedBytes / count >= reserveBytes;
    }

    boolean hasHalfOfReserve() {
        return level != DiskLevel.CRITICAL && spareBytes() >= 0 && freeBytes >= reserveBytes / 2;
    }

    /** What is left above the last quarter of the reserve, which is saved for the time when it is needed. */
    long spareBytes() {
        // Space that only the znodes can use can keep a disk from being low although less than the reserve is free.
        boolean savesQuarter = reserveBytes > 0 && (isLow() || hasReserves(1));
        return savesQuarter ? unclaimedBytes - reserveBytes / 4 : usableBytes();
    }

    /** What is left above the space that keeps the process running and voting. */
    long usableBytes() {
        return freeBytes - Math.min(reserveBytes / 8, VOTE_BYTES_MAX);
    }

    /**
     * Rule S24: how much of the fuller disk it takes if the log and the state grow by this much.
     *
     * @param stateBytes beyond {@link #stateOnlyBytes}
     */
    long bytesFor(long logBytes, long stateBytes) {
        long besideStateBytes = Math.max(0, logBytes - logOnlyBytes);
        return isOneDisk ? besideStateBytes + stateBytes : Math.max(besideStateBytes, stateBytes);
    }

    /** Whether more writes would take space that belongs to the reserve, or to the reserve file. */
    boolean livesOffReserve() {
        return unclaimedBytes - releasedBytes < reserveBytes;
    }
}
