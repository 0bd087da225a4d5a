package org.lockstep.frontend;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.TimerGrid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the front end's tick, rarely unless one is requested, and its other periodic tasks. */
@NullMarked
final class Timers {
    private static final Logger LOG = LoggerFactory.getLogger(Timers.class);

    private final EventLoop loop;
    private final Runnable tick;
    private final long tickMillis;
    private final List<Future<?>> repeating = new ArrayList<>();
    private boolean tickRequested;
    private boolean closed;

    Timers(EventLoop loop, Runnable tick, long tickMillis, long idleTickMillis) {
        this.loop = loop;
        this.tick = tick;
        this.tickMillis = tickMillis;
        repeat(this::idleTick, idleTickMillis);
    }

    void repeat(Runnable task, long periodMillis) {
        repeating.add(loop.scheduleAtFixedRate(
                () -> run(task),
                TimerGrid.delayNanos(loop.ticker().nanoTime(), periodMillis),
                TimeUnit.MILLISECONDS.toNanos(periodMillis),
                TimeUnit.NANOSECONDS));
    }

    void requestTick() {
        if (!tickRequested && !closed) {
            tickRequested = true;
            loop.schedule(this::requestedTick, tickMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void requestedTick() {
        tickRequested = false;
        run(tick);
    }

    private void idleTick() {
        if (!tickRequested) {
            tick.run();
        }
    }

    private void run(Runnable task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (RuntimeException e) {
            // The event loop would cancel the timer silently.
            LOG.error("A timer task of the request handler failed; continuing", e);
        }
    }

    void close() {
        closed = true;
        repeating.forEach(timer -> timer.cancel(false));
    }
}
