package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.loop.TimerGrid;

/** Runs a task periodically on the {@link TimerGrid}, until it throws. Missed runs are skipped. */
@NullMarked
final class RepeatedTask implements Runnable {
    private final EventLoop loop;
    private final Runnable task;
    private final long periodMillis;
    private volatile @Nullable Future<?> next;
    private volatile boolean cancelled;

    private RepeatedTask(EventLoop loop, Runnable task, long periodMillis) {
        this.loop = loop;
        this.task = task;
        this.periodMillis = periodMillis;
    }

    static RepeatedTask start(EventLoop loop, Runnable task, long periodMillis) {
        RepeatedTask repeated = new RepeatedTask(loop, task, periodMillis);
        repeated.scheduleNext();
        return repeated;
    }

    @Override
    public void run() {
        if (!cancelled) {
            task.run();
            scheduleNext();
        }
    }

    private void scheduleNext() {
        if (!cancelled) {
            next = loop.schedule(
                    this, TimerGrid.delayNanos(loop.ticker().nanoTime(), periodMillis), TimeUnit.NANOSECONDS);
        }
    }

    /** Any thread. */
    void cancel() {
        cancelled = true;
        Future<?> scheduled = next;
        if (scheduled != null) {
            scheduled.cancel(false);
        }
    }
}
