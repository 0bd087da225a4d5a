package org.lockstep.frontend.connection;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.time.RunningClock;

/**
 * The front end's time. For requests and replies it is read once per burst instead of once per request; deadlines go by
 * {@link #nowMillis}, which stands still when the process does: nobody can keep a deadline towards a server that is stopped.
 */
public final class FrontendClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier nanoTime;
    private final LongSupplier wallTime;
    private final RunningClock running;
    private long nanos;
    private long wallMillis;
    private Runnable tickRequests = () -> {};

    /** {@code nanoTime} is monotonic, as {@link System#nanoTime}. */
    public FrontendClock(LongSupplier nanoTime) {
        this(nanoTime, System::currentTimeMillis);
    }

    /** {@code wallTime} in milliseconds since the epoch: session ids are drawn from it, so a simulator hands in its own. */
    public FrontendClock(LongSupplier nanoTime, LongSupplier wallTime) {
        this.nanoTime = nanoTime;
        this.wallTime = wallTime;
        refresh();
        this.running = new RunningClock(nanos);
    }

    public void setTickRequests(Runnable listener) {
        tickRequests = listener;
    }

    /** Asks for a tick within 100 ms; otherwise the next may be a second away. A part that still waits then asks again. */
    public void requestTick() {
        tickRequests.run();
    }

    public void refresh() {
        nanos = nanoTime.getAsLong();
        wallMillis = wallTime.getAsLong();
    }

    /** Monotonic; when the current burst began. */
    public long nanos() {
        return nanos;
    }

    /** Monotonic; now. */
    public long exactNanos() {
        return nanoTime.getAsLong();
    }

    /** Milliseconds since the epoch; when the current burst began. */
    public long wallMillis() {
        return wallMillis;
    }

    /** Monotonic; now, without what was left out. */
    public long nowMillis() {
        return running.at(nanoTime.getAsLong()) / NANOS_PER_MILLI;
    }

    /** As {@link #nowMillis}; when the current burst began. */
    public long burstMillis() {
        return running.at(nanos) / NANOS_PER_MILLI;
    }

    /** At most {@code stepMillisMax} of the time since the last call count. Returns the rest, by which {@link #nowMillis} goes back. */
    public long advance(long stepMillisMax) {
        return running.advance(nanoTime.getAsLong(), TimeUnit.MILLISECONDS.toNanos(stepMillisMax)) / NANOS_PER_MILLI;
    }

    /** The wall clock that stands for a point of {@link #nowMillis}. */
    public long wallOf(long monotonicMillis) {
        return wallTime.getAsLong() + monotonicMillis - nowMillis();
    }
}
