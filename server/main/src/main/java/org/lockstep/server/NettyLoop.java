package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.wire.door.SpinBeforeSleep;

/**
 * The event loop of the sockets, for the replica.
 *
 * @param idling what the loop does before it sleeps; workers that clients wait for do the same
 */
record NettyLoop(EventLoop loop, SpinBeforeSleep idling) implements MainLoop {
    private static final int READER_IDLE_SECONDS = 5;

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** A cancelled timer does not wake the loop. */
    @Override
    public Runnable scheduleCancellable(Runnable task, long delayMillis) {
        Future<?> timer = loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public Runnable repeat(Runnable task, long pauseMillis) {
        return RepeatedTask.start(loop, task, pauseMillis)::cancel;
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
        BlockingQueue<Runnable> tasks = inBackground ? new LinkedBlockingQueue<>() : new WatchedQueue(idling);
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, tasks, task -> newThread(task, threadName));
    }

    @Override
    public Executor newReaders(String threadName, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, READER_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                task -> newThread(task, threadName), new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        loop.terminationFuture().addListener(ended -> pool.shutdown());
        return pool;
    }

    /** Never at a low priority: writes wait once checkpoints fall behind, as they would beside any busy process. */
    private static Thread newThread(Runnable task, String name) {
        Thread made = new Thread(task, name);
        made.setDaemon(true);
        return made;
    }

    /** To wake the log thread takes a sixth of a lone client's write. */
    private static final class WatchedQueue extends LinkedBlockingQueue<Runnable> {
        private final SpinBeforeSleep idling;
        private final BooleanSupplier hasTask = () -> !isEmpty();

        WatchedQueue(SpinBeforeSleep idling) {
            this.idling = idling;
        }

        @Override
        public Runnable take() throws InterruptedException {
            idling.lookOut(hasTask);
            return super.take();
        }
    }
}
