package org.lockstep.replica.checkpoint;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FlushPlan;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.RunningCore;

/** Knows how far the log is fsynced, and asks for the background fsyncs of the non-durable policies. */
@NullMarked
public final class LogFlushes {
    private final RunningCore current;
    private final ReplicaOptions options;
    private final long unflushedBytesMax;
    private FsyncPolicy policy;
    private FlushPlan<Position> plan;
    private Position flushed = Position.START;

    public LogFlushes(RunningCore current, ReplicaOptions options) {
        this.current = current;
        this.options = options;
        unflushedBytesMax = Backlog.limitOf(options.maxUnsyncedBytes(), options.heapBytes());
        use(options.policy());
    }

    /** Starts a new count, because everything is fsynced when a view or an incarnation begins. */
    void usePolicyOf(@Nullable ViewRecord view) {
        use(ViewRecord.policyOf(view, options.policy()));
    }

    private void use(FsyncPolicy next) {
        policy = next;
        plan = new FlushPlan<>(policy, Math.min(options.maxUnsyncedBytes(), unflushedBytesMax / 2));
    }

    boolean isLazy() {
        return policy.isLazy();
    }

    boolean isBehind() {
        return plan.unflushedBytes() >= unflushedBytesMax;
    }

    /** This member has applied a slot of that size. */
    void applied(int bytes) {
        plan.secured(bytes);
    }

    void requestIfDue(Position applied) {
        if (plan.isDue()) {
            current.requestFlush(applied);
        }
    }

    /** An fsync was handed to the log. It covers all that is applied, and what is stable and will be. */
    public void requested(Position upTo) {
        plan.requested(upTo, current.stableBytes());
    }

    /** An fsync has ended. Returns the highest position that any has covered. */
    Position completed(Position upTo) {
        flushed = upTo.compareTo(flushed) > 0 ? upTo : flushed;
        plan.flushed(flushed);
        return flushed;
    }

    /** The position up to which this log has fsynced all that is applied. */
    Position flushedUpTo() {
        Position here = policy.isLazy() ? flushed : current.core().flushedUpTo();
        return here.compareTo(flushed) > 0 ? here : flushed;
    }
}
