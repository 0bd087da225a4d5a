package org.lockstep.ensemble.core.member;

import static java.util.Objects.requireNonNull;
import static org.lockstep.ensemble.core.context.Obstacles.servers;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.HealthMonitor;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * Notices that no write can commit here, whether or not a client is trying. It only informs probes and operators.
 *
 * <p>Progress is a delivery, or a heartbeat from every member of a view that is open and has nothing to deliver.
 */
@NullMarked
final class StallWatch {
    /** Replacing a silent member takes up to two failure timeouts, and readiness must fail within three. */
    private static final int HALF_TIMEOUTS = 5;

    private final Context context;
    private final StallTimer stall;
    private final WritePauses pauses = new WritePauses();
    private @Nullable ActiveView view;
    private @Nullable HealthMonitor monitor;
    private long delivered;
    private boolean awaitsInstall;
    private boolean progressedSinceDecision = true;

    StallWatch(Context context) {
        this.context = context;
        stall = new StallTimer(context.running::now).restart();
    }

    /** Both are null if this process has left the view. */
    void watch(@Nullable ActiveView begun, @Nullable HealthMonitor itsMonitor) {
        if (view != null
                && begun != null
                && begun.record().viewId() == view.record().viewId() + 1) {
            pauses.paused(view.wedgedAt());
            pauses.viewChanged(begun.record().viewId(), context.now);
        }
        pauses.forget();
        view = begun;
        monitor = itsMonitor;
        delivered = Order.NONE;
    }

    /** A new view counts as progress, unless the one before it achieved nothing either. */
    void viewDecided() {
        if (progressedSinceDecision) {
            stall.restart();
            progressedSinceDecision = false;
        }
    }

    /** @param installing whether this process installs a view, or waits outside for the members to do so */
    void tick(boolean installing) {
        ActiveView active = view;
        awaitsInstall = installing;
        long sinceProgress = installing ? Long.MAX_VALUE : 0;
        if (active != null) {
            for (int rank = 0; rank < active.record().members().size(); rank++) {
                sinceProgress = Math.max(sinceProgress, silenceOf(active, rank));
            }
            measurePause(active, sinceProgress);
            if (active.sequencer().delivered() != delivered) {
                delivered = active.sequencer().delivered();
                sinceProgress = 0;
            } else if (active.isWedged() || active.sequencer().firstPendingOrder() != Order.NONE) {
                return;
            }
        }
        if (sinceProgress < stall.nanos()) {
            stall.limitTo(sinceProgress);
            progressedSinceDecision = true;
        }
    }

    /** @param silenceNanos the longest of any member; {@code Long.MAX_VALUE} during an install and a view's start */
    private void measurePause(ActiveView active, long silenceNanos) {
        long limitNanos = context.options.failureTimeoutNanos();
        if (active.isWedged()) {
            return; // the pause lasts until the next view, whatever this one still delivers
        }
        if (active.sequencer().delivered() != delivered) {
            pauses.resumed(context.now, limitNanos);
        } else {
            boolean isStarting = silenceNanos == Long.MAX_VALUE;
            boolean isBlocked = isStarting || active.sequencer().firstPendingOrder() != Order.NONE;
            pauses.noDelivery(context.now, isStarting ? 0 : silenceNanos, isBlocked, limitNanos);
        }
    }

    WritePauses pauses() {
        return pauses;
    }

    private long silenceOf(ActiveView active, int rank) {
        boolean hasStarted = rank == active.me() || active.table().hasStarted(rank);
        return hasStarted ? requireNonNull(monitor).heartbeatSilenceNanos(rank) : Long.MAX_VALUE;
    }

    /** Why no write can commit, as a clause that other servers can repeat; null if writes can. */
    @Nullable
    String cause(boolean installing, long decidedViewId) {
        ActiveView active = view;
        // Disks that are always slow are no outage.
        long limit =
                HALF_TIMEOUTS * context.options.failureTimeoutNanos() / 2 + context.diskPace.usualViewChangeNanos();
        if (stall.nanos() <= limit || active != null && active.sequencer().delivered() != delivered) {
            return null;
        }
        if (installing) {
            return "server " + context.self.serverId() + " has not finished writing view " + decidedViewId + " to disk";
        }
        if (active == null) {
            return awaitsInstall ? "the members have not finished writing view " + decidedViewId + " to disk" : null;
        }
        return explain(active);
    }

    private String explain(ActiveView active) {
        long viewId = active.record().viewId();
        String obstacle =
                context.obstacles.current().map(text -> ", because " + text).orElse("");
        List<Integer> silent = members(active, rank -> silenceOf(active, rank) > context.options.failureTimeoutNanos());
        if (!silent.isEmpty()) {
            return "view " + viewId + " gets no response from " + servers(silent) + ", and no other view has formed"
                    + obstacle;
        }
        if (active.isWedged()) {
            return "view " + viewId + " has ended, and the voters have not agreed on the next" + obstacle;
        }
        List<Integer> behind = members(active, requireNonNull(monitor)::lacksFsync);
        return behind.isEmpty()
                ? "view " + viewId + " makes no progress"
                : "the next write has not reached the disk of " + servers(behind);
    }

    private List<Integer> members(ActiveView active, IntPredicate ranks) {
        return IntStream.range(0, active.record().members().size())
                .filter(ranks)
                .map(active::serverId)
                .sorted()
                .boxed()
                .toList();
    }
}
