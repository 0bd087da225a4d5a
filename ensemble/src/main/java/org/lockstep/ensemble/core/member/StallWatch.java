package org.lockstep.ensemble.core.member;

import static org.lockstep.ensemble.core.following.ReachableVoters.servers;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * Notices that no write can commit here, whether or not a client is trying. It only informs probes and operators.
 *
 * <p>Progress is a delivery, or a heartbeat from every member of a view that is open and has nothing to deliver.
 */
@NullMarked
final class StallWatch {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Replacing a silent member takes up to two failure timeouts, and readiness must fail within three. */
    private static final int HALF_TIMEOUTS = 5;

    private final Context context;
    private @Nullable ActiveView view;
    private long[] beats = {};
    private long[] beatAt = {};
    private long delivered;
    private long progressAt;
    private long decidedAt = NEVER;

    StallWatch(Context context) {
        this.context = context;
    }

    /** @param begun null if this process has left the view */
    void watch(@Nullable ActiveView begun) {
        view = begun;
        delivered = Order.NONE;
        beats = new long[begun == null ? 0 : begun.record().members().size()];
        beatAt = new long[beats.length];
        Arrays.fill(beatAt, NEVER);
    }

    /** A new view counts as progress, unless the one before it achieved nothing either. */
    void viewDecided() {
        if (progressAt != decidedAt) {
            progressAt = context.now;
            decidedAt = context.now;
        }
    }

    /** This process was paused, so it could not see any progress. */
    void forgive(long gapNanos) {
        progressAt = Math.min(context.now, progressAt + gapNanos);
    }

    void tick(boolean installing) {
        ActiveView active = view;
        if (active == null) {
            progressAt = installing ? progressAt : context.now;
            return;
        }
        long allBeatAt = context.now;
        for (int rank = 0; rank < beats.length; rank++) {
            if (rank == active.me() || active.table().heartbeat(rank) != beats[rank]) {
                beats[rank] = active.table().heartbeat(rank);
                beatAt[rank] = context.now;
            }
            allBeatAt = Math.min(allBeatAt, beatAt[rank]);
        }
        if (active.sequencer().delivered() != delivered) {
            delivered = active.sequencer().delivered();
            progressAt = context.now;
        } else if (!installing && !active.isWedged() && active.sequencer().firstPendingOrder() == Order.NONE) {
            progressAt = Math.max(progressAt, allBeatAt);
        }
    }

    /** Why no write can commit, as a clause that other servers can repeat; null if writes can. */
    @Nullable
    String cause(boolean installing, long decidedViewId) {
        ActiveView active = view;
        // Disks that are always slow are no outage.
        long limit = HALF_TIMEOUTS * context.options.failureTimeoutNanos() / 2 + context.diskPace.viewChangeNanos();
        if (context.now - progressAt <= limit
                || active != null && active.sequencer().delivered() != delivered) {
            return null;
        }
        if (installing) {
            return "server " + context.self.serverId() + " has not finished writing view " + decidedViewId + " to disk";
        }
        return active == null ? null : explain(active);
    }

    private String explain(ActiveView active) {
        long viewId = active.record().viewId();
        List<Integer> silent =
                members(active, rank -> context.now - beatAt[rank] > context.options.failureTimeoutNanos());
        if (!silent.isEmpty()) {
            return "view " + viewId + " gets no response from " + servers(silent) + ", and no other view has formed";
        }
        if (active.isWedged()) {
            return "view " + viewId + " has ended, and the voters have not agreed on the next";
        }
        long next = active.sequencer().firstPendingOrder();
        List<Integer> behind = members(
                active,
                rank -> next != Order.NONE && active.table().flushed(rank, Order.rank(next)) < Order.index(next));
        return behind.isEmpty()
                ? "view " + viewId + " makes no progress"
                : "the next write has not reached the disk of " + servers(behind);
    }

    private List<Integer> members(ActiveView active, IntPredicate ranks) {
        return IntStream.range(0, beats.length)
                .filter(ranks)
                .map(active::serverId)
                .sorted()
                .boxed()
                .toList();
    }
}
