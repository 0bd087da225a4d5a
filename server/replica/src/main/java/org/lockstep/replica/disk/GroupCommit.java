package org.lockstep.replica.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;

/**
 * Decides when appended slots go to the log thread for their fsync. On a fast disk that is at once.
 *
 * <p>On a slow disk, clients that wait for their replies split into two groups, and each group waits through the
 * other's fsync. So after an fsync, the next one is delayed by up to half its duration, until the clients that were
 * just answered have written again. If they do not, the delay is tried less and less often.
 *
 * <p>Runs on the main event loop.
 */
@NullMarked
final class GroupCommit {
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The disk counts as slow after this many slow fsyncs in a row. */
    static final int SLOW_FSYNCS = 8;

    /** A larger fsync is slow because of its size, and the disk should not be left idle then. */
    static final int SMALL_BYTES_MAX = 256 << 10;

    static final int SKIPS_MAX = 63;
    private static final long DELAY_MILLIS_MAX = 10;

    private final ObjLongConsumer<Runnable> timer;
    private final LongSupplier lastFsyncNanos;
    private final Consumer<List<Effect>> fsync;
    private final List<Effect> gathered = new ArrayList<>();
    private long gatheredBytes;

    /** The last slot that went to the log thread, until it is durable. */
    private @Nullable Effect inFlight;

    /** Handed to the log thread since it last reported an fsync. */
    private long releasedBytes;

    private int slowFsyncs;

    /** The delay ends when this much has gathered; 0 if there is no delay. */
    private long expectedBytes;

    private long delays;
    private int skips;
    private int skipsLeft;

    /**
     * @param timer runs a task after a delay in milliseconds
     * @param fsync hands slots to the log thread, without keeping the list
     */
    GroupCommit(ObjLongConsumer<Runnable> timer, LongSupplier lastFsyncNanos, Consumer<List<Effect>> fsync) {
        this.timer = timer;
        this.lastFsyncNanos = lastFsyncNanos;
        this.fsync = fsync;
    }

    /** These slots are appended and need an fsync. */
    void add(List<Effect> slots) {
        for (int i = 0; i < slots.size(); i++) {
            gathered.add(slots.get(i));
            gatheredBytes += ((Effect.Secure) slots.get(i)).slot().payload().length;
        }
        if (slowFsyncs < SLOW_FSYNCS) {
            release();
        } else if (inFlight == null && gatheredBytes >= expectedBytes) {
            skips = expectedBytes > 0 ? 0 : skips;
            release();
        }
    }

    /** Whether no slot is waiting here. */
    boolean isEmpty() {
        return gathered.isEmpty();
    }

    /** Ends any delay, and hands on what has gathered. */
    void release() {
        expectedBytes = 0;
        if (!gathered.isEmpty()) {
            inFlight = gathered.get(gathered.size() - 1);
            releasedBytes += gatheredBytes;
            fsync.accept(gathered);
            gathered.clear();
            gatheredBytes = 0;
        }
    }

    /** The log thread has finished these effects. */
    void onDone(List<Effect> effects) {
        boolean fsynced = false;
        for (int i = 0; i < effects.size(); i++) {
            fsynced |= effects.get(i) instanceof Effect.Secure;
            inFlight = effects.get(i) == inFlight ? null : inFlight;
        }
        if (fsynced) {
            onFsync(lastFsyncNanos.getAsLong(), releasedBytes);
        }
    }

    private void onFsync(long nanos, long bytes) {
        releasedBytes = 0;
        slowFsyncs = nanos >= SLOW_NANOS && bytes <= SMALL_BYTES_MAX ? Math.min(SLOW_FSYNCS, slowFsyncs + 1) : 0;
        if (slowFsyncs < SLOW_FSYNCS) {
            release();
        } else if (inFlight == null && skipsLeft > 0) {
            skipsLeft--;
            release();
        } else if (inFlight == null) {
            expectedBytes = gatheredBytes + bytes - bytes / 8; // a few stragglers are not worth waiting for
            long delay = ++delays;
            timer.accept(() -> onTimeout(delay), Math.min(DELAY_MILLIS_MAX, Math.round(nanos / 2e6)));
        }
    }

    private void onTimeout(long delay) {
        if (delay != delays || inFlight != null) {
            return;
        }
        if (!gathered.isEmpty()) {
            skips = Math.min(SKIPS_MAX, 2 * skips + 1);
            skipsLeft = skips;
        }
        release();
    }
}
