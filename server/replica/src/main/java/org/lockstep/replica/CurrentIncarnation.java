package org.lockstep.replica;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.view.CatchUpProgress;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.replica.view.RunningCore;

/**
 * The {@link Incarnation} that runs now, for the parts that outlive it. Only {@link Incarnations} replaces it. On the
 * main event loop.
 */
@NullMarked
final class CurrentIncarnation implements RunningCore, FreshReads.Lease {
    private final CatchUpProgress catchUpProgress = new CatchUpProgress();
    private @Nullable Incarnation incarnation;
    private boolean stopping;

    void set(Incarnation next) {
        incarnation = next;
    }

    /** Outlives an incarnation, because a failed attempt may end with a new one. */
    CatchUpProgress catchUpProgress() {
        return catchUpProgress;
    }

    boolean exists() {
        return incarnation != null;
    }

    Incarnation get() {
        return requireNonNull(incarnation, "the replica has not been started");
    }

    @Override
    public EnsembleMember core() {
        return get().core();
    }

    @Override
    public FollowedCopy followed() {
        return get().followed();
    }

    @Override
    public void scheduleTurn() {
        get().scheduleTurn();
    }

    void setStopping() {
        stopping = true;
    }

    @Override
    public boolean isStopping() {
        return stopping;
    }

    @Override
    public boolean isRunning() {
        return !stopping && !get().isOver();
    }

    @Override
    public void requestFlush(Position applied) {
        get().requestFlush(applied);
    }

    @Override
    public long stableBytes() {
        return get().stableBytes();
    }

    @Override
    public boolean isInTransition() {
        return get().isInTransition();
    }

    @Override
    public boolean test(long nowNanos) {
        return get().mayRead(nowNanos);
    }

    @Override
    public long uncertainNanos(long nowNanos) {
        return get().isInTransition() ? Long.MAX_VALUE / 2 : core().uncertainNanos(nowNanos);
    }
}
