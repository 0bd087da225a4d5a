package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.lockstep.log.QuietThread;
import org.lockstep.replica.loop.MainLoop;

/** The event loop of the sockets, for the replica. */
record NettyLoop(EventLoop loop) implements MainLoop {
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public Runnable repeat(Runnable task, long pauseMillis) {
        Future<?> repeated = loop.scheduleWithFixedDelay(task, pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
        return () -> repeated.cancel(false);
    }

    @Override
    public void await(Consumer<Runnable> begin) {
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

    @Override
    public boolean isCaller() {
        return loop.inEventLoop();
    }

    @Override
    public boolean isEnding() {
        return loop.isShuttingDown();
    }

    @Override
    public ExecutorService newWorker(String threadName, boolean inBackground) {
        return Executors.newSingleThreadExecutor(task -> {
            Thread made = new Thread(() -> {
                if (inBackground) {
                    QuietThread.lowerCaller();
                }
                task.run();
            }, threadName);
            made.setDaemon(true);
            return made;
        });
    }
}
