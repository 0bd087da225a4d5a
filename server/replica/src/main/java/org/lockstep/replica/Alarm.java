package org.lockstep.replica;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.MainLoop;

/**
 * Runs a task when a moving deadline is reached. The deadline moves with nearly every write, so timers are never
 * cancelled: one is added only if it is earlier than all others, and one that fires too early is ignored.
 */
@NullMarked
final class Alarm {
    static final long NEVER = Long.MAX_VALUE;

    private static final long MILLI = 1_000_000;

    private final MainLoop loop;
    private final LongSupplier deadline;
    private final Runnable task;
    private final Runnable onTimer = this::onTimer;
    /** When the pending timers fire. Each is at least a millisecond before the previous one. */
    private long[] timers = new long[4];

    private int count;
    private boolean stopped;

    /** @param deadline by the loop's monotonic clock */
    Alarm(MainLoop loop, LongSupplier deadline, Runnable task) {
        this.loop = loop;
        this.deadline = deadline;
        this.task = task;
    }

    /** To be called whenever the deadline may have come closer. */
    void update() {
        long due = deadline.getAsLong();
        if (stopped || due == NEVER || count > 0 && timers[count - 1] < due + 2 * MILLI) {
            return;
        }
        long now = loop.nanoTime();
        long millis = Math.max(0, (due - now + MILLI - 1) / MILLI);
        if (count > 0 && timers[count - 1] < now + (millis + 1) * MILLI) {
            return;
        }
        if (count == timers.length) {
            timers = Arrays.copyOf(timers, 2 * count);
        }
        timers[count++] = now + millis * MILLI;
        loop.schedule(onTimer, millis);
    }

    void stop() {
        stopped = true;
    }

    private void onTimer() {
        count--;
        if (!stopped && loop.nanoTime() >= deadline.getAsLong()) {
            task.run();
        }
        update();
    }
}
