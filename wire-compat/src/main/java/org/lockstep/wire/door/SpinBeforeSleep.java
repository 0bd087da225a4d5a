package org.lockstep.wire.door;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets an event loop look for events a moment longer before its thread goes to sleep. A thread that sleeps is woken tens of
 * microseconds after its socket has become readable; a lone client that waits for each reply pays that for every request, once at
 * each server that its request has to reach, and while it does, nobody else has much to do.
 *
 * <p>At most a given time is spent for each time the loop runs out of work, and only while its owner says that it pays.
 * Whoever else wants the processor gets it at each look: where there are fewer processors than threads that look, they take turns,
 * and none sleeps. Everything but {@link #lookOut} happens on the loop's thread.
 *
 * <p>A thread with long-running work keeps the processor for a whole time slice, whereas a sleeping loop would have preempted it
 * when the event arrived. So each yield is timed, and spinning is suspended while slow yields take more than 1 % of the time.
 */
public final class SpinBeforeSleep implements SelectStrategy {
    /** A slower yield has lost a time slice. Threads that serve the same request give the processor back sooner. */
    private static final long SLOW_YIELD_NANOS = 700_000;
    private static final int SUSPENSION_FACTOR = 100;
    /** Forgives a rare slow yield, such as one during a garbage collection. */
    private static final long CREDIT_NANOS = 200_000_000;
    private static final long MAX_SUSPENSION_NANOS = 1_000_000_000;

    private final long spinNanos;
    private final Runnable yielder;
    private final LongSupplier nanoTime;
    private BooleanSupplier worthwhile = () -> false;
    private BooleanSupplier hasTasks = () -> false;
    /** What {@link #worthwhile} has said last. */
    private volatile boolean looksOut;
    /** Written by the loop and by its workers. A lost update only shortens one suspension. */
    private volatile long suspendedUntilNanos;

    /** @param spinNanos how long to look, at most; 0 is not at all */
    public SpinBeforeSleep(long spinNanos) {
        this(spinNanos, System::nanoTime, Thread::yield);
    }

    SpinBeforeSleep(long spinNanos, LongSupplier nanoTime, Runnable yielder) {
        this.spinNanos = spinNanos;
        this.nanoTime = nanoTime;
        this.yielder = yielder;
        this.suspendedUntilNanos = nanoTime.getAsLong() - CREDIT_NANOS;
    }

    /**
     * To be called on the loop's thread, or before it runs.
     *
     * @param pays asked each time the loop has run out of work
     * @param tasks whether another thread has given the loop a task; asked at each look
     */
    public void setWorthwhile(BooleanSupplier pays, BooleanSupplier tasks) {
        worthwhile = pays;
        hasTasks = tasks;
    }

    /**
     * For a thread that the loop hands work to, before it sleeps: while the loop looks out, so does the caller, for as long.
     *
     * @param hasCome asked at each look; ends it
     */
    public void lookOut(BooleanSupplier hasCome) {
        long end = nanoTime.getAsLong() + spinNanos;
        while (looksOut && !isSuspended() && !hasCome.getAsBoolean() && nanoTime.getAsLong() - end < 0) {
            timedYield();
        }
    }

    @Override
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasksNow) throws Exception {
        if (hasTasksNow) {
            return selectNow.get();
        }
        boolean pays = spinNanos > 0 && worthwhile.getAsBoolean() && !isSuspended();
        if (pays != looksOut) {
            looksOut = pays;
        }
        if (!pays) {
            return SELECT;
        }
        long end = nanoTime.getAsLong() + spinNanos;
        do {
            int ready = selectNow.get();
            if (ready > 0 || hasTasks.getAsBoolean()) {
                return ready;
            }
            timedYield();
        } while (nanoTime.getAsLong() - end < 0);
        return SELECT;
    }

    private boolean isSuspended() {
        return nanoTime.getAsLong() - suspendedUntilNanos < 0;
    }

    private void timedYield() {
        long start = nanoTime.getAsLong();
        yielder.run();
        long now = nanoTime.getAsLong();
        if (now - start > SLOW_YIELD_NANOS) {
            long debt = Math.max(suspendedUntilNanos - now, -CREDIT_NANOS) + SUSPENSION_FACTOR * (now - start);
            suspendedUntilNanos = now + Math.min(debt, MAX_SUSPENSION_NANOS);
        }
    }
}
