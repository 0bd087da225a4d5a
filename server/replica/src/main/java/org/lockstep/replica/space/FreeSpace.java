package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.sessions.DiskLevel;

/**
 * One measurement of this server's disk.
 *
 * @param unclaimedBytes the part of {@code freeBytes} that merges and deletes do not need
 * @param reserveBytes {@code diskReserveBytes}
 */
@NullMarked
public record FreeSpace(DiskLevel level, long freeBytes, long unclaimedBytes, long reserveBytes) {
    public static final FreeSpace UNLIMITED = new FreeSpace(DiskLevel.NORMAL, Long.MAX_VALUE, Long.MAX_VALUE, 0);

    boolean isLow() {
        return level.isLow();
    }

    boolean hasReserves(int count) {
        return unclaimedBytes / count >= reserveBytes;
    }

    boolean hasHalfOfReserve() {
        return level != DiskLevel.CRITICAL && !isExhausted() && freeBytes >= reserveBytes / 2;
    }

    /** Whether the rest should be saved for the time when the ensemble needs this server. */
    boolean isExhausted() {
        return isLow() && unclaimedBytes < reserveBytes / 4;
    }

    /** Whether more writes would probably end the process. */
    boolean isFull() {
        return isLow() && freeBytes < Math.min(reserveBytes / 8, 4 << 20);
    }
}
