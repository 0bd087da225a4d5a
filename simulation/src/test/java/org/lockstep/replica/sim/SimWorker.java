package org.lockstep.replica.sim;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.lockstep.replica.loop.FatalHandler;

/** A worker of a process that does everything on its disk: each task takes as long as the disk does. */
final class SimWorker extends AbstractExecutorService {
    private final World world;
    private final SimProcess process;
    private final FatalHandler fatal;
    private final boolean mayWait;
    private final LongSupplier taskNanos;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean shutdown;

    /** @param mayWait whether its tasks wait for others */
    SimWorker(World world, SimProcess process, boolean mayWait, LongSupplier taskNanos, FatalHandler fatal) {
        this.taskNanos = taskNanos;
        this.world = world;
        this.process = process;
        this.mayWait = mayWait;
        this.fatal = fatal;
    }

    @Override
    public void execute(Runnable task) {
        if (shutdown) {
            throw new RejectedExecutionException("the worker has ended");
        }
        tasks.add(task);
        next();
    }

    private void next() {
        if (!busy && !tasks.isEmpty()) {
            busy = true;
            world.after(taskNanos.getAsLong(), this::run);
        }
    }

    /** The whole task at its end: a process that dies meanwhile has done none of it. */
    private void run() {
        if (process.isDead()) {
            return;
        }
        long until = Math.max(process.standsStillUntil(), process.machine().disk().isStuck() ? world.now() + World.SECOND : 0);
        if (world.now() < until) {
            world.at(until, this::run);
            return;
        }
        Runnable task = tasks.poll();
        if (mayWait) {
            world.fork(() -> run(task));
        } else {
            run(task);
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Killed e) {
            return;
        } catch (SimulationFailure e) {
            throw e;
        } catch (Throwable e) {
            fatal.onFatal("a worker failed", e);
        }
        busy = false;
        next();
    }

    @Override
    public void shutdown() {
        shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown && !busy && tasks.isEmpty();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        world.await(() -> isTerminated() || process.isDead(), "a worker of server " + process.machine().serverId());
        process.requireAlive();
        return true;
    }
}
