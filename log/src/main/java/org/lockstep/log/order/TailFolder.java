package org.lockstep.log.order;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.LogFailedException;

/**
 * Moves what {@code durable} has put into the tail on to the main log, on a thread of its own: so those who wait for a slot never
 * wait for that. The lazy policies need no such thread: their folding is asked for.
 */
final class TailFolder implements AutoCloseable {
    private final Runnable fold;
    private final ExecutorService thread;
    private final AtomicBoolean wanted = new AtomicBoolean();
    private volatile RuntimeException failure;
    private volatile Consumer<RuntimeException> listener = e -> { };

    /**
     * @param fold does it; called on the thread
     * @param thread shut down by {@link #close}
     */
    TailFolder(Runnable fold, ExecutorService thread) {
        this.fold = fold;
        this.thread = thread;
    }

    /** Lets everything be folded soon that is in the tail now. */
    void want() {
        if (wanted.compareAndSet(false, true)) {
            try {
                thread.execute(this::foldOnce);
            } catch (RejectedExecutionException e) {
                return; // the last run asks for another while the log is being closed
            }
        }
    }

    private void foldOnce() {
        wanted.set(false);
        if (failure != null) {
            return; // the first word counts: what comes after a failure only stumbles over it
        }
        try {
            fold.run();
        } catch (Throwable e) {
            failure = e instanceof RuntimeException known ? known
                    : new LogFailedException("moving slots from the write-ahead files into LMDB failed: " + e, e);
            listener.accept(failure);
        }
    }

    /** Hears, on the thread, what folding has failed with. */
    void onFailure(Consumer<RuntimeException> hears) {
        listener = hears;
    }

    /** Throws what folding has failed with, if it has. */
    void requireSound() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Waits for what is being folded. */
    @Override
    public void close() {
        thread.shutdown();
        boolean interrupted = false;
        while (true) {
            try {
                if (thread.awaitTermination(1, TimeUnit.SECONDS)) {
                    break;
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
