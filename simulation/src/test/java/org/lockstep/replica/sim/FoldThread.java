package org.lockstep.replica.sim;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;

/** In place of the thread on which the real log folds: a little later, in the world's time. What waits when the log is closed is not done. */
final class FoldThread extends AbstractExecutorService {
    private final World world;
    private final Machine machine;
    private final LogFiles files;
    private boolean over;

    FoldThread(World world, Machine machine, LogFiles files) {
        this.world = world;
        this.machine = machine;
        this.files = files;
    }

    @Override
    public void execute(Runnable task) {
        world.after(machine.diskNanos(), () -> {
            if (!over) {
                run(task);
            }
        });
    }

    private void run(Runnable task) {
        files.mayBreakMain();
        try {
            task.run();
            files.deferErrors();
        } catch (Killed e) {
            return; // it has failed, and that has ended the process
        }
    }

    @Override
    public void shutdown() {
        over = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isShutdown() {
        return over;
    }

    @Override
    public boolean isTerminated() {
        return over;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return over;
    }
}
