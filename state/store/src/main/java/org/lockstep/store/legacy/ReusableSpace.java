package org.lockstep.store.legacy;

import org.jspecify.annotations.NullMarked;

/**
 * Estimates how much of the free space inside the state file new data can use. A large value needs adjacent pages, so
 * the file may grow although many are free. Space that was free while it grew therefore stops counting.
 */
@NullMarked
final class ReusableSpace {
    /** LMDB's own list of free pages can cause less growth than this at any time. */
    private static final long MIN_GROWTH_BYTES = 256 << 10;
    /** Only live pages can separate free ones, so each is blamed for at most this many. */
    private static final int SCATTERED_PER_LIVE_PAGE = 16;

    private long lastUsedBytes;
    private long lastFreeBytes;
    /** What has been free for two commits, which is when LMDB can reuse it. */
    private long settledBytes;

    private long scatteredBytes;
    private volatile long reusableBytes;

    ReusableSpace(long usedBytes, long freeBytes) {
        lastUsedBytes = usedBytes;
        lastFreeBytes = freeBytes;
        settledBytes = freeBytes;
        reusableBytes = freeBytes;
    }

    /** Takes the size of the file and of its free pages after a commit. On the thread that writes. */
    void update(long usedBytes, long freeBytes) {
        if (usedBytes - lastUsedBytes >= MIN_GROWTH_BYTES) {
            scatteredBytes = settledBytes;
        }
        scatteredBytes =
                Math.min(scatteredBytes, Math.min(freeBytes, SCATTERED_PER_LIVE_PAGE * (usedBytes - freeBytes)));
        reusableBytes = freeBytes - scatteredBytes;
        settledBytes = Math.min(lastFreeBytes, freeBytes);
        lastUsedBytes = usedBytes;
        lastFreeBytes = freeBytes;
    }

    /** Any thread. */
    long reusableBytes() {
        return reusableBytes;
    }
}
