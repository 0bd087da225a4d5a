package org.lockstep.replica.sim;

import org.lockstep.replica.space.FreeSpace;
import org.lockstep.state.sessions.DiskLevel;

/** How much of a machine's disk other programs have left. The server's own writes do not change it. */
enum FreeDisk {
    AMPLE(10_000),
    LOW(40),
    EXHAUSTED(10);

    private static final long RESERVE_BYTES = 64 << 20;

    final FreeSpace space;

    FreeDisk(long megabytes) {
        long bytes = megabytes << 20;
        space = new FreeSpace(bytes < RESERVE_BYTES ? DiskLevel.LOW : DiskLevel.NORMAL, bytes, bytes, RESERVE_BYTES);
    }
}
