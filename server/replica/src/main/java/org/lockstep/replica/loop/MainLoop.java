package org.lockstep.replica.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.state.TimedTurns;
import org.lockstep.state.Turn;

/**
 * What a replica runs on: the main event loop, which is one thread that runs tasks in the order in which they came; its clocks;
 * and workers for what would block it. A replica makes no thread and reads no clock by itself, so a simulator can run it. Any
 * thread may call this, but for the two methods that wait.
 */
public interface MainLoop extends Executor {
    /** Monotonic, as {@link System#nanoTime}. */
    long nanoTime();

    /** The wall clock, as {@link System#currentTimeMillis}. */
    long timeMillis();

    /** Runs {@code task} once, {@code delayMillis} from now; even with 0 not before the sockets were looked at. */
    void schedule(Runnable task, long delayMillis);

    /** As {@link #schedule}, unless the answer is run first. Both on the loop itself. */
    default Runnable scheduleCancellable(Runnable task, long delayMillis) {
        boolean[] cancelled = {false};
        schedule(() -> {
            if (!cancelled[0]) {
                task.run();
            }
        }, delayMillis);
        return () -> cancelled[0] = true;
    }

    /** Runs {@code task} again and again, at most {@code pauseMillis} after it has ended ({@link TimerGrid}), until the answer is run. */
    Runnable repeat(Runnable task, long pauseMillis);

    /** Calls {@code begin} with something to run at the end, and returns when that was run. Not on the loop itself. */
    void await(Consumer<Runnable> begin);

    /** Runs {@code task} behind what has come before, and returns when it is done. Not on the loop itself. */
    default void runAndWait(Runnable task) {
        await(done -> execute(() -> {
            try {
                task.run();
            } finally {
                done.run();
            }
        }));
    }

    /** Turns for long work on this loop, one after the other. */
    default Supplier<Turn> newTurns() {
        return new TimedTurns(this::nanoTime);
    }

    /** Whether the caller is on this loop. */
    boolean isCaller();

    /** Whether the loop takes no more tasks. */
    boolean isEnding();

    /**
     * A thread of its own, which does one thing after the other. What it is used for: {@code execute}, {@code shutdown} and
     * {@code awaitTermination}.
     *
     * @param inBackground whether clients wait for it only when it falls behind
     */
    ExecutorService newWorker(String threadName, boolean inBackground);

    /** Threads for tasks that only read the disk, several at once and in any order. They end when they are idle. */
    Executor newReaders(String threadName, int threads);
}
