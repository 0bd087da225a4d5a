package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.QuietThread;
import org.lockstep.replica.Replica;
import org.lockstep.replica.digest.StateFile;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.StateScrub;
import org.lockstep.store.StateStore;

/** Runs the scrub of the state file, and connects it to the replica's comparison of digests. */
@NullMarked
public final class ScrubbedStateFile implements StateFile, StateScrub.Listener, AutoCloseable {
    private final StateStore store;
    private final Replica replica;
    private final Executor loop;
    private final StateScrub scrub;

    /** Starts the scrub; see {@link StateScrub} for the limits. Close this before the store and the loop. */
    public ScrubbedStateFile(
            StateStore store,
            Replica replica,
            Executor loop,
            long intervalMillis,
            LongSupplier growthBytesMax,
            MetricRegistry metrics) {
        this.store = store;
        this.replica = replica;
        this.loop = loop;
        scrub = new StateScrub(store, intervalMillis, growthBytesMax, QuietThread::lowerCaller, this, metrics);
        loop.execute(() -> replica.digests().setFile(this));
    }

    @Override
    public void check(Runnable done) {
        scrub.request(() -> loop.execute(done));
    }

    @Override
    public void rejectContent() {
        onFailed(store.reportContentMismatch());
    }

    @Override
    public void onCompleted(ContentCheck.Result content) {
        loop.execute(() -> replica.digests().onFileChecked(content));
    }

    @Override
    public void onFailed(Throwable cause) {
        loop.execute(() -> replica.fail("the state cannot be read", cause));
    }

    @Override
    public void close() {
        scrub.close();
    }
}
