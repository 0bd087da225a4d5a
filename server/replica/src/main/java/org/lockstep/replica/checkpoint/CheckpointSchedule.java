package org.lockstep.replica.checkpoint;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.disk.LogRetention;
import org.lockstep.state.machine.StateMachine;

/**
 * Lets a lightly loaded member postpone its checkpoints, because each takes several fsyncs however little it writes.
 * On the main event loop.
 */
@NullMarked
final class CheckpointSchedule {
    /** At most a few thousand writes, which add little to a restart. */
    private static final long POSTPONED_BYTES_MAX = 512 << 10;
    /** The last checkpoint is all that remains if the log is lost. */
    private static final long POSTPONED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    /** A slot that needs many time slices is slow to replay, however small it is. */
    private static final int TIME_SLICE_BYTES = 8 << 10;
    /** The log that is kept for a crashed member covers this many of the longest postponements. */
    private static final int KEPT_POSTPONEMENTS = 2;

    private record Mark(Position position, long logBytes, long nanos) {}

    private final LongSupplier nanoTime;
    private final StateMachine state;
    private final LogRetention retention;
    private Mark lastBegun;
    private long dataBytesAtLast;
    private long timeSlices;
    private boolean isRequested;
    private Position neededByMembers = Position.START;
    /** Replaces {@link #neededByMembers} once it is old enough. */
    private Mark nextNeeded;

    CheckpointSchedule(LongSupplier nanoTime, StateMachine state, LogRetention retention) {
        this.nanoTime = nanoTime;
        this.state = state;
        this.retention = retention;
        dataBytesAtLast = state.approximateDataSize();
        lastBegun = mark(Position.START);
        nextNeeded = lastBegun;
    }

    /** Applying a slot has used up a time slice. */
    void sliceEnded() {
        timeSlices++;
    }

    /** Somebody needs a checkpoint. If none can begin now, the next one is not postponed. */
    void requested() {
        isRequested = true;
    }

    /** Whether so little has happened since the last checkpoint that the next one can wait. */
    boolean mayPostpone() {
        // A few small requests can change many znodes, or free much of the disk.
        long stateBytes = Math.max(state.changedBytes(), Math.abs(state.approximateDataSize() - dataBytesAtLast));
        return !isRequested && isRecent(lastBegun, 1) && stateBytes + timeSlices * TIME_SLICE_BYTES < limitBytes();
    }

    /** A checkpoint has begun at {@code position}, or has found nothing to write. */
    void begun(Position position) {
        lastBegun = mark(position);
        dataBytesAtLast = state.approximateDataSize();
        timeSlices = 0;
        isRequested = false;
        if (!isRecent(nextNeeded, KEPT_POSTPONEMENTS)) {
            neededByMembers = nextNeeded.position();
            nextNeeded = lastBegun;
        }
    }

    /**
     * How far back another member's postponed checkpoint may be. After a crash it needs the log from there, or else a
     * whole state. This server's own checkpoints say nothing about that, because backups and settings also cause them.
     */
    Position neededByMembers() {
        return neededByMembers;
    }

    private boolean isRecent(Mark mark, int postponements) {
        return retention.appliedBytes() - mark.logBytes() < postponements * limitBytes()
                && nanoTime.getAsLong() - mark.nanos() < postponements * POSTPONED_NANOS_MAX;
    }

    private long limitBytes() {
        return Math.min(POSTPONED_BYTES_MAX, retention.keptBytesMax() / (2 * KEPT_POSTPONEMENTS));
    }

    private Mark mark(Position position) {
        return new Mark(position, retention.appliedBytes(), nanoTime.getAsLong());
    }
}
