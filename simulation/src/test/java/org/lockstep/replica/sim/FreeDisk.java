package org.lockstep.replica.sim;

/** How much of a machine's disk other programs leave at some moment, given the default reserve. */
enum FreeDisk {
    AMPLE(Long.MAX_VALUE),
    LOW(40 << 20),
    EXHAUSTED(10 << 20);

    static final long RESERVE_BYTES = 64 << 20;

    final long bytes;

    FreeDisk(long bytes) {
        this.bytes = bytes;
    }
}
