package org.lockstep.ensemble.core.member;

import org.lockstep.ensemble.core.context.Context;

/**
 * Notices that this process's disk has stopped to answer. A live member with such a disk would hold up everybody: it cannot
 * promise, so it cannot be carried over, and the others leave the next view to it as long as it lives. To leave is always
 * safe.
 */
final class DiskWatch {
    private final Context context;
    private long storedUpTo;
    private long flushedUpTo;
    private boolean waiting;
    private long since;
    private long timedFrom;

    DiskWatch(Context context) {
        this.context = context;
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
        context.diskPace.finished(waiting ? timedFrom : context.diskPace.now());
        restart();
    }

    private void restart() {
        since = context.now;
        timedFrom = context.diskPace.now();
    }

    /** This process slept: its disk may have, too. */
    void forgive() {
        since = context.now;
    }

    void tick() {
        boolean waits = context.out.recordNumber() > storedUpTo || context.out.flushToken() > flushedUpTo;
        if (!waits || !waiting) {
            restart();
        }
        waiting = waits;
        if (waits) {
            context.schedule.unsettle();
        }
    }

    boolean isStuck() {
        return waiting && context.now - since > context.diskPace.slowTimeoutNanos();
    }
}
