package org.lockstep.replica.sim;

import io.netty.channel.AbstractEventLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A simulated process as Netty sees it. Timers end with the process and no sooner, so they have no futures. */
final class SimEventLoop extends AbstractEventLoop implements Ticker {
    private static final ScheduledFuture<?> NO_FUTURE = Proxies.of(ScheduledFuture.class, (proxy, method, arguments) -> {
        throw new UnsupportedOperationException(method.getName());
    });

    private final World world;
    private final SimProcess process;

    SimEventLoop(World world, SimProcess process) {
        this.world = world;
        this.process = process;
    }

    @Override
    public void execute(Runnable task) {
        process.execute(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        world.after(unit.toNanos(delay), () -> execute(task));
        return NO_FUTURE;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return (ScheduledFuture<V>) schedule(new FutureTask<>(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        repeat(task, world.now() + unit.toNanos(delay), unit.toNanos(period));
        return NO_FUTURE;
    }

    /** As with Netty, turns that were missed come one right after the other. */
    private void repeat(Runnable task, long due, long periodNanos) {
        world.at(due, () -> execute(() -> {
            task.run();
            repeat(task, due + periodNanos, periodNanos);
        }));
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return true;
    }

    @Override
    public Ticker ticker() {
        return this;
    }

    @Override
    public long nanoTime() {
        return process.nanoTime();
    }

    @Override
    public long initialNanoTime() {
        return 0;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @Deprecated
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public boolean isShuttingDown() {
        return process.isDead();
    }

    @Override
    public boolean isShutdown() {
        return process.isDead();
    }

    @Override
    public boolean isTerminated() {
        return process.isDead();
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public void shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }
}
