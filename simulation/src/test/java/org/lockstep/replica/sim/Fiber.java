package org.lockstep.replica.sim;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Something that may wait while the world goes on: a thread of its own, of which only one runs at any time, be it this one or the
 * world's.
 */
public final class Fiber {
    private static final ThreadLocal<Fiber> CURRENT = new ThreadLocal<>();
    /** Each flush of the real log is a fiber: to make a thread takes longer than what it does. */
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "fiber");
        thread.setDaemon(true);
        return thread;
    });

    private final Semaphore mine = new Semaphore(0);
    private final Semaphore worlds = new Semaphore(0);
    private final Runnable task;
    private BooleanSupplier awaited;
    private Throwable thrown;
    private boolean over;
    private boolean abandoned;

    public Fiber(Runnable task) {
        this.task = task;
    }

    /** The one that the caller runs on; null on the world's thread. */
    public static Fiber current() {
        return CURRENT.get();
    }

    public void start() {
        THREADS.execute(this::run);
        worlds.acquireUninterruptibly();
        rethrow();
    }

    private void run() {
        CURRENT.set(this);
        try {
            task.run();
        } catch (Killed e) {
            // it ends here
        } catch (Throwable e) {
            thrown = e;
        }
        over = true;
        worlds.release();
    }

    private void rethrow() {
        if (thrown instanceof RuntimeException e) {
            throw e;
        }
        if (thrown != null) {
            throw new SimulationFailure("a thread failed", thrown);
        }
    }

    /** On the fiber: lets the world go on until {@code condition} holds. */
    public void await(BooleanSupplier condition) {
        awaited = condition;
        worlds.release();
        mine.acquireUninterruptibly();
        if (abandoned) {
            throw new Killed();
        }
    }

    public boolean isOver() {
        return over;
    }

    boolean isReady() {
        return awaited.getAsBoolean();
    }

    /** On the world's thread: goes on until it waits again, or ends. */
    public void resume() {
        mine.release();
        worlds.acquireUninterruptibly();
        rethrow();
    }

    /** The run is over: whatever it waits for does not come. */
    void abandon() {
        abandoned = true;
        while (!over) {
            mine.release();
            worlds.acquireUninterruptibly();
        }
    }
}
