package org.lockstep.frontend.admission;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage.Outcome;

/**
 * Lets one quota be created at a time. For a new quota every server counts the whole subtree, and serves nobody
 * meanwhile. So a creation that took long is followed by a much longer rest.
 */
@NullMarked
final class QuotaCreations extends Gate {
    private static final int WAITING_MAX = 32;
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int REST_FACTOR = 9;

    private final FrontendClock clock;
    private @Nullable Request current;
    private long begunNanos;
    private long restUntilNanos;

    QuotaCreations(BackgroundTasks tasks, FrontendClock clock) {
        super(tasks, 1);
        this.clock = clock;
        this.restUntilNanos = clock.nanos();
    }

    @Override
    boolean isOpen() {
        return current == null && clock.exactNanos() - restUntilNanos >= 0;
    }

    /** Whether another request must be refused, because too many wait already. */
    boolean isFull() {
        return waitingCount() >= WAITING_MAX;
    }

    Outcome enter(Request request) {
        if (!tryPass(request.connection)) {
            return Outcome.NOT_YET;
        }
        current = request;
        begunNanos = clock.nanos();
        return Outcome.NEXT;
    }

    void release(Request request) {
        if (request == current) {
            long now = clock.exactNanos();
            long took = now - begunNanos;
            current = null;
            restUntilNanos = took < LONG_NANOS ? now : now + REST_FACTOR * took;
        }
    }

    /** All clients are dropped, and the creation in flight may never be applied. */
    void reset() {
        current = null;
    }
}
