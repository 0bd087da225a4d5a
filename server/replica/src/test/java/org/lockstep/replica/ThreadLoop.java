package org.lockstep.replica;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;

/** A main event loop without sockets: one thread. */
public final class ThreadLoop implements MainLoop {
    private final ScheduledExecutorService tasks;
    private final FatalHandler fatal;
    private volatile Thread thread;

    /** @param fatal hears of what a task throws */
    public ThreadLoop(String threadName, FatalHandler fatal) {
        this.fatal = fatal;
        this.tasks = Executors.newSingleThreadScheduledExecutor(task -> {
            thread = new Thread(task, threadName);
            return thread;
        });
    }

    private Runnable guard(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable e) {
                fatal.onFatal("the event loop failed", e);
            }
        };
    }

    @Override
    public void execute(Runnable task) {
        tasks.execute(guard(task));
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        tasks.schedule(guard(task), delayMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public Runnable repeat(Runnable task, long pauseMillis) {
        Future<?> repeated = tasks.scheduleWithFixedDelay(guard(task), pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
        return () -> repeated.cancel(false);
    }

    @Override
    public void await(Consumer<Runnable> begin) {
        if (isCaller()) {
            throw new IllegalStateException("the loop would wait for itself");
        }
        CompletableFuture<Void> over = new CompletableFuture<>();
        begin.accept(() -> over.complete(null));
        over.join();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long timeMillis() {
        return System.currentTimeMillis();
    }

    /** Has {@code task} run on the loop, and returns what it returns. */
    public <T> T call(Callable<T> task) {
        if (isCaller()) {
            throw new IllegalStateException("the loop would wait for itself");
        }
        CompletableFuture<T> done = new CompletableFuture<>();
        tasks.execute(() -> {
            try {
                done.complete(task.call());
            } catch (Throwable e) {
                done.completeExceptionally(e);
            }
        });
        return done.join();
    }

    @Override
    public boolean isCaller() {
        return Thread.currentThread() == thread;
    }

    @Override
    public boolean isEnding() {
        return tasks.isShutdown();
    }

    @Override
    public ExecutorService newWorker(String threadName, boolean inBackground) {
        return Executors.newSingleThreadExecutor(task -> new Thread(task, threadName));
    }

    @Override
    public Executor newReaders(String threadName, int threads) {
        return task -> new Thread(task, threadName).start();
    }

    /** Lets what is under way finish, and drops the timers. */
    public void end() {
        tasks.shutdownNow();
        try {
            tasks.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
