package org.lockstep.ensemble.core.member;

import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * Notices that this process's disk has stopped to answer. A live member with such a disk would hold up everybody: it cannot
 * promise, so it cannot be carried over, and the others leave the next view to it as long as it lives. To leave is always
 * safe.
 */
final class DiskWatch {
    private final Context context;
    private final StallTimer stall;
    private final StallTimer fsync;
    private long storedUpTo;
    private long flushedUpTo;

    DiskWatch(Context context) {
        this.context = context;
        stall = new StallTimer(context.running::now);
        fsync = new StallTimer(context.awake::now);
    }

    void stored(long recordNumber) {
        storedUpTo = Math.max(storedUpTo, recordNumber);
        progressed();
    }

    void flushedAll(long token) {
        flushedUpTo = Math.max(flushedUpTo, token);
        progressed();
    }

    private void progressed() {
        context.diskPace.finished(fsync.nanos());
        fsync.limitTo(0);
        stall.limitTo(0);
    }

    void tick() {
        boolean waits = context.out.recordNumber() > storedUpTo || context.out.flushToken() > flushedUpTo;
        stall.setWaiting(waits);
        fsync.setWaiting(waits);
        if (waits) {
            context.schedule.unsettle();
        }
    }

    boolean isStuck() {
        return stall.nanos() > context.diskPace.slowTimeoutNanos();
    }
}
