package org.lockstep.node;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.MainLoop;

/** Runs checks on the main event loop: often for a while after a change, and otherwise rarely. */
@NullMarked
final class PeriodicChecks implements AutoCloseable {
    private static final int FAST_MILLIS = 200;
    private static final int FAST_RUNS = 15;
    private static final int WATCH_MILLIS = 1000;
    private static final int WATCHES_PER_IDLE_RUN = 10;

    private final MainLoop loop;
    private final Runnable checks;
    private final BooleanSupplier isChanging;
    private Runnable stopWatching = () -> {};
    private int fastRunsLeft;
    private int idleWatches;
    private volatile boolean closed;

    /** @param isChanging asked every second, so it must be cheap */
    PeriodicChecks(MainLoop loop, Runnable checks, BooleanSupplier isChanging) {
        this.loop = loop;
        this.checks = checks;
        this.isChanging = isChanging;
    }

    void start() {
        stopWatching = loop.repeat(this::watch, WATCH_MILLIS);
        loop.execute(this::noteChange);
    }

    void noteChange() {
        if (fastRunsLeft == 0) {
            loop.schedule(this::runFast, FAST_MILLIS);
        }
        fastRunsLeft = FAST_RUNS;
    }

    private void runFast() {
        if (closed) {
            return;
        }
        if (--fastRunsLeft > 0) {
            loop.schedule(this::runFast, FAST_MILLIS);
        }
        checks.run();
    }

    private void watch() {
        if (isChanging.getAsBoolean()) {
            noteChange();
        } else if (++idleWatches == WATCHES_PER_IDLE_RUN) {
            idleWatches = 0;
            checks.run();
        }
    }

    @Override
    public void close() {
        closed = true;
        stopWatching.run();
    }
}
