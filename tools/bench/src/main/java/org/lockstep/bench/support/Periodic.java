package org.lockstep.bench.support;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Repeats a task on a thread of its own until it is closed. */
@NullMarked
public final class Periodic implements Closeable {
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Background<?> thread;

    /** Runs the task at least once. */
    public Periodic(String name, int pauseMillis, Background.Task task) {
        thread = Background.run(name, () -> {
            do {
                task.run();
            } while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS));
        });
    }

    /** Waits for a running task, and passes its failure on. */
    @Override
    public void close() throws IOException {
        closed.countDown();
        thread.join();
    }
}
