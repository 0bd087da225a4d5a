package org.lockstep.replica.loop;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a task at a deadline that often moves, without waking the loop for the earlier ones. On the main event loop. */
@NullMarked
public final class Alarm {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MILLI = 1_000_000;

    private final MainLoop loop;
    private final Runnable task;
    private final Runnable onTimer = this::onTimer;
    private long dueAt = NEVER;
    private @Nullable Runnable cancel;

    public Alarm(MainLoop loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    public boolean isSet() {
        return dueAt != NEVER;
    }

    /** Replaces the deadline, which is by the loop's monotonic clock. */
    public void set(long nanos) {
        if (nanos != dueAt) {
            clear();
            dueAt = nanos;
            cancel = loop.scheduleCancellable(onTimer, Math.max(0, (nanos - loop.nanoTime() + MILLI - 1) / MILLI));
        }
    }

    public void clear() {
        dueAt = NEVER;
        if (cancel != null) {
            cancel.run();
            cancel = null;
        }
    }

    private void onTimer() {
        dueAt = NEVER;
        cancel = null;
        task.run();
    }
}
