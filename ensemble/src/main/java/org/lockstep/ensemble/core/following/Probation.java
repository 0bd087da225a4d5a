package org.lockstep.ensemble.core.following;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;

/**
 * Rule P3: a standby voter may return to the view once no member has complained about it for the length of its
 * penalty. After a relapse the members keep it out for much longer ({@code Penalties}).
 */
@NullMarked
public final class Probation {
    private final Context context;
    private boolean isKeptOutByMembers;
    private long unwellAt;
    private @Nullable StandbyReason reason;

    public Probation(Context context) {
        this.context = context;
    }

    /** This process has joined the view. */
    public void admitted() {
        isKeptOutByMembers = false;
        reason = null;
    }

    /** This process has left the view; returns why. */
    public StandbyReason demoted() {
        StandbyReason complaint = context.lagReports.takeComplaint();
        StandbyReason wish = context.lagReports.ownWish();
        if (wish != null && wish != StandbyReason.LOW_DISK) {
            return wish;
        }
        context.penalties.strike(context.self);
        unwellAt = context.now;
        reason = wish != null ? wish : complaint == null ? StandbyReason.STALLED : complaint;
        return reason;
    }

    /** The wait begins again, or this process would ask to return before it has read the members' complaints. */
    void paused() {
        unwellAt = context.now;
    }

    /**
     * @param hasSlowDisk rule P10: whether its admission would hold up all writes for too long
     * @param diskAnswers whether its last fsync was quick enough
     */
    void check(@Nullable ViewRecord decided, boolean hasSlowDisk, boolean diskAnswers) {
        int serverId = context.self.serverId();
        StandbyReason complaint = context.lagReports.takeComplaint();
        // A server that has just started is busy catching up, so only its distance is held against it.
        if (hasSlowDisk || complaint == StandbyReason.DISTANT || complaint != null && reason != null) {
            reason = hasSlowDisk ? StandbyReason.SLOW_DISK : complaint;
            unwellAt = context.now;
        } else if (reason == StandbyReason.LOW_DISK && context.lagReports.ownWish() == null
                || reason == StandbyReason.SLOW_DISK && diskAnswers
                || reason == StandbyReason.DISTANT
                        && context.now - unwellAt > context.options.failureTimeoutNanos()
                        && context.peers.hearsMajority()) {
            reason = StandbyReason.RECOVERED;
        }
        // The members may know of departures that this process does not, such as the crashes of earlier ones.
        isKeptOutByMembers =
                decided != null && context.lagReports.isReported(serverId, StandbyReason.RELAPSED, decided);
        if (isKeptOutByMembers && !hasSlowDisk) {
            reason = StandbyReason.RELAPSED;
        }
    }

    /** Whether this process joins only if there would be no view without it. */
    boolean keepsOut() {
        return context.lagReports.ownWish() != null
                || isKeptOutByMembers
                || reason != null && context.now - unwellAt < context.penalties.nanosOf(context.self.serverId());
    }

    /** Why this process is standby; null if it has been neither demoted nor kept out. */
    @Nullable
    StandbyReason reason() {
        StandbyReason wish = context.lagReports.ownWish();
        return wish == null ? reason : wish;
    }
}
