package org.lockstep.wire.door;

import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * An event loop on which nothing fails unheard: what a task or a timer throws, errors of the JVM included, goes to the
 * thread's {@link Thread.UncaughtExceptionHandler}, and so does what would end the loop. Netty would log it and go on with
 * whatever is half done. A task handed to {@code submit} is left out: its future tells.
 */
final class StrictEventLoop extends SingleThreadIoEventLoop {
    StrictEventLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
        super(parent, executor, io);
    }

    @Override
    protected void run() {
        try {
            super.run();
        } catch (Throwable e) {
            report(e);
            throw e;
        }
    }

    /** Hands {@code failure} to whoever answers for the calling thread. */
    static void report(Throwable failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }

    private static Runnable strict(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RejectedExecutionException e) {
                // Netty takes a closed socket's pipeline apart on both threads, and its I/O thread may have been stopped.
                if (task.getClass().getEnclosingClass() != DefaultChannelPipeline.class) {
                    report(e);
                }
            } catch (Throwable e) {
                report(e);
            }
        };
    }

    @Override
    public void execute(Runnable task) {
        super.execute(strict(task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(strict(task), delay, unit);
    }

    /** What a lambda comes to that only throws, or whose one expression has a value. */
    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return super.schedule(() -> {
            try {
                return task.call();
            } catch (Throwable e) {
                report(e);
                throw e;
            }
        }, delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return super.scheduleAtFixedRate(strict(task), initialDelay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(strict(task), initialDelay, delay, unit);
    }
}
