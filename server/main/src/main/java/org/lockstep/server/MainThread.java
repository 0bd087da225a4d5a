package org.lockstep.server;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.rdma.transport.PollingSelect;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.SpinBeforeSleep;

/** The main event loop of one opening, as other threads use it. */
@NullMarked
final class MainThread implements AutoCloseable {
    private final SpinBeforeSleep idling;
    private final PollingSelect select;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final Pulse pulse;

    MainThread(ServerConfig config, Thread.UncaughtExceptionHandler failed) {
        idling = new SpinBeforeSleep(TimeUnit.MICROSECONDS.toNanos(config.loneClientSpinMicros()));
        select = new PollingSelect(idling);
        group = ClientDoor.newEventLoop("lockstep-main", select, failed);
        loop = group.next();
        pulse = new Pulse(loop);
    }

    EventLoop loop() {
        return loop;
    }

    MainLoop forReplica() {
        return new NettyLoop(loop, idling);
    }

    PollingSelect select() {
        return select;
    }

    /** Lets the loop spin before it sleeps while {@code worthwhile} holds, if another processor can do the rest. */
    void spinWhile(BooleanSupplier worthwhile) {
        if (Runtime.getRuntime().availableProcessors() > 1) {
            idling.setWorthwhile(
                    worthwhile,
                    loop instanceof SingleThreadEventExecutor known ? () -> known.pendingTasks() > 0 : () -> false);
        }
    }

    /** Runs {@code task} on the loop, and waits for its result. */
    <T extends @Nullable Object> T call(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    /** As {@link #call}, but the loop serves its sockets first. For long work that is split into many calls. */
    <T> T callAfterSockets(Callable<T> task) {
        return loop.schedule(task, 0, TimeUnit.NANOSECONDS)
                .syncUninterruptibly()
                .getNow();
    }

    /** Runs {@code task} on the loop, and waits for it. */
    void run(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    long standsStillMillis() {
        return pulse.standsStillMillis();
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
