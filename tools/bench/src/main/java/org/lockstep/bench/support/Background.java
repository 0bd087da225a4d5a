package org.lockstep.bench.support;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;

/** A part of a measurement that runs on a thread of its own. */
@NullMarked
public final class Background<T> {
    private final FutureTask<T> task;

    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    public Background(String name, Callable<T> work) {
        task = new FutureTask<>(work);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Starts a task that has no result. */
    public static Background<?> run(String name, Task task) {
        return new Background<>(name, () -> {
            task.run();
            return true;
        });
    }

    public boolean isDone() {
        return task.isDone();
    }

    /** Waits for the result, and passes a failure on. */
    public T join() throws IOException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() instanceof IOException io ? io.getMessage() : e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
