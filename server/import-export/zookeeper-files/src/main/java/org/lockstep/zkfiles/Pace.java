package org.lockstep.zkfiles;

import java.util.concurrent.TimeUnit;

/** Keeps a thread from moving more than so many bytes a second. */
public final class Pace {
    private final long bytesPerSecond;
    private final long begunNanos = System.nanoTime();
    private long count;
    private volatile boolean over;

    public Pace(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** So many were moved: returns when it is time for more. */
    public void moved(long bytes) {
        count += bytes;
        long aheadNanos = (long) (1e9 * count / bytesPerSecond) - (System.nanoTime() - begunNanos);
        try {
            TimeUnit.NANOSECONDS.sleep(over ? 0 : aheadNanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ZooKeeperDataException("interrupted");
        }
    }

    /** From here on nothing is waited for. */
    public void end() {
        over = true;
    }
}
