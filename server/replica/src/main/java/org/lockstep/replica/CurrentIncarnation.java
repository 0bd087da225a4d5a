package org.lockstep.replica;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.FollowedCopy;

/**
 * The {@link Incarnation} that runs now, for the parts that outlive it. Only {@link Incarnations} replaces it. On the
 * main event loop.
 */
@NullMarked
final class CurrentIncarnation {
    private @Nullable Incarnation incarnation;
    private boolean stopping;

    void set(Incarnation next) {
        incarnation = next;
    }

    boolean exists() {
        return incarnation != null;
    }

    Incarnation get() {
        return requireNonNull(incarnation, "the replica has not been started");
    }

    EnsembleMember core() {
        return get().core();
    }

    FollowedCopy followed() {
        return get().followed();
    }

    void scheduleTurn() {
        get().scheduleTurn();
    }

    /** No incarnation follows, and no more background work may start. */
    void setStopping() {
        stopping = true;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Timers must check this, because they run until the loop ends, which is after the threads that they need. */
    boolean isRunning() {
        return !stopping && !get().isOver();
    }
}
