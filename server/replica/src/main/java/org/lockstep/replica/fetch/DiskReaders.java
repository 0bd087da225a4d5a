package org.lockstep.replica.fetch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;

/** The threads that run fetches. Slots and reads each have their own, so that neither queues behind the other. */
@NullMarked
public final class DiskReaders implements FetchQueue.Readers {
    static final int THREADS = 16;

    private final MainLoop loop;
    private final Executor threads;
    private final FailStop fatal;

    public DiskReaders(MainLoop loop, String threadName, FailStop fatal) {
        this.loop = loop;
        this.threads = loop.newReaders(threadName, THREADS);
        this.fatal = fatal;
    }

    @Override
    public void run(Runnable fetch, Runnable done) {
        threads.execute(() -> {
            try {
                fetch.run();
            } finally {
                report(done);
            }
        });
    }

    private void report(Runnable done) {
        try {
            loop.execute(fatal.guard("work after a fetch", done));
        } catch (RejectedExecutionException e) {
            if (!loop.isEnding()) {
                throw e;
            }
        }
    }
}
