package org.lockstep.files;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the background I/O of one server, so that the log's fsyncs do not queue behind it.
 *
 * <p>The limit is halved whenever fsyncs are much slower beside background I/O than without it, and grows slowly while
 * somebody waits for it. An idle log imposes no limit. Work that clients would soon wait for is only {@linkplain
 * #charge charged}, which delays the rest. Thread-safe.
 */
@NullMarked
public final class IoBudget {
    static final long MIN_RATE = 8L << 20;
    static final long INITIAL_RATE = 32L << 20;
    private static final long MAX_RATE = 512L << 20;
    private static final long RATE_INCREMENT = 1L << 20;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long WINDOW_NANOS = SECOND / 10;

    /** An fsync that starts this soon after background I/O may have waited for it. */
    private static final long OVERLAP_NANOS = SECOND / 50;

    /** Smaller slowdowns are noise, however fast the disk is. */
    private static final long TOLERANCE_NANOS = SECOND / 2000;

    private static final int AVERAGED_FSYNCS = 16;
    private static final int MIN_STEP_BYTES = 1 << 20;
    private static final int MAX_STEP_BYTES = 32 << 20;

    /** A step has about as many bytes as a disk of this speed writes during one fsync. */
    private static final long STEP_RATE = 128L << 20;

    private final LongSupplier nanoTime;
    private final LongConsumer sleepNanos;

    /** Never taken by background threads, whose low priority could hold up the log. */
    private final Object fsyncLock = new Object();

    private volatile long bytesPerSecond = INITIAL_RATE;
    private volatile long quietFsyncNanos;
    private volatile long lastFsync;
    private volatile long lastBackgroundIo;
    private volatile boolean waited;
    private long windowStart;
    private long windowFsyncNanos;
    private int windowFsyncs;
    private long paidUntil;

    public IoBudget() {
        this(System::nanoTime, LockSupport::parkNanos);
    }

    public IoBudget(LongSupplier nanoTime, LongConsumer sleepNanos) {
        this.nanoTime = nanoTime;
        this.sleepNanos = sleepNanos;
        paidUntil = nanoTime.getAsLong();
        windowStart = paidUntil;
        lastFsync = paidUntil - SECOND;
        lastBackgroundIo = lastFsync;
    }

    /** Reports an fsync of the log that has just ended. */
    public void logFsynced(long durationNanos) {
        long now = nanoTime.getAsLong();
        lastFsync = now;
        synchronized (fsyncLock) {
            long quiet = quietFsyncNanos;
            if (quiet == 0) {
                quietFsyncNanos = durationNanos;
            } else if (now - durationNanos - lastBackgroundIo > OVERLAP_NANOS) {
                quietFsyncNanos = quiet + (durationNanos - quiet) / AVERAGED_FSYNCS;
            } else {
                windowFsyncNanos += durationNanos;
                windowFsyncs++;
            }
            if (now - windowStart >= WINDOW_NANOS) {
                adaptRate();
                windowStart = now;
            }
        }
    }

    private void adaptRate() {
        if (waited && windowFsyncs > 0) {
            boolean slow = windowFsyncNanos / windowFsyncs > 2 * quietFsyncNanos + TOLERANCE_NANOS;
            long rate = bytesPerSecond;
            bytesPerSecond = slow ? Math.max(MIN_RATE, rate / 2) : Math.min(MAX_RATE, rate + RATE_INCREMENT);
        }
        waited = false;
        windowFsyncNanos = 0;
        windowFsyncs = 0;
    }

    /** Counts I/O that must not wait. */
    public void charge(long bytes) {
        reserve(bytes);
    }

    /** Counts I/O, and sleeps until the budget covers it. Urgent work can take at most half of the rate away. */
    public void pay(long bytes) {
        long pause = Math.min(reserve(bytes), 2 * bytes * SECOND / bytesPerSecond);
        if (nanoTime.getAsLong() - lastFsync < SECOND) {
            waited = true;
            sleepNanos.accept(pause);
        }
    }

    /** The debt is capped, so that a burst of urgent work is soon forgotten. */
    private synchronized long reserve(long bytes) {
        long now = nanoTime.getAsLong();
        lastBackgroundIo = now;
        long debt = Math.min(Math.max(0, paidUntil - now) + bytes * SECOND / bytesPerSecond, WINDOW_NANOS);
        paidUntil = now + debt;
        return debt;
    }

    /** How much to write between two fsyncs: little, unless every fsync is slow anyway. */
    public int stepBytes() {
        long bytes = Math.min(quietFsyncNanos, SECOND) * STEP_RATE / SECOND;
        return (int) Math.max(MIN_STEP_BYTES, Math.min(MAX_STEP_BYTES, bytes));
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }
}
