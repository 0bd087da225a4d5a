package org.lockstep.ensemble.core.following;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;

/**
 * When a standby voter may return to the view: once it has kept up for a while, without a complaint from any member.
 * After a relapse the members keep it out for much longer ({@code Relapses}).
 */
@NullMarked
public final class Probation {
    /** A return stops all writes too, so on a slow disk the period is at least this many times as long as that. */
    private static final int VIEW_CHANGES_PER_PERIOD = 10;

    private final Context context;
    private boolean isKeptOutByMembers;
    private long keptUpSince;
    private @Nullable StandbyReason reason;

    public Probation(Context context) {
        this.context = context;
    }

    /** Copying a state starts a new incarnation, but does not make this server any healthier. */
    public void inherit(CarryOver carried) {
        context.relapses.inherit(carried.demotions());
        reason = carried.probation();
    }

    public CarryOver carryOver(int exclusions, long aloneNanos) {
        return new CarryOver(exclusions, aloneNanos, context.relapses.countOf(context.self.serverId()), reason);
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
        context.relapses.droppedOut(context.self);
        keptUpSince = context.now;
        reason = wish != null ? wish : complaint == null ? StandbyReason.STALLED : complaint;
        return reason;
    }

    /**
     * @param keepsUp whether this process has nearly all of the log, and has not been paused
     * @param hasSlowDisk whether its admission would hold up all writes for too long
     */
    void check(boolean keepsUp, boolean hasSlowDisk) {
        StandbyReason complaint = context.lagReports.takeComplaint();
        // A server that has just started is busy catching up, so only its distance is held against it.
        boolean counts = complaint == StandbyReason.DISTANT || complaint != null && reason != null;
        if (counts && !(isKeptOutByMembers && complaint == StandbyReason.STALLED) || hasSlowDisk) {
            reason = hasSlowDisk ? StandbyReason.SLOW_DISK : complaint;
        }
        if (counts || hasSlowDisk || !keepsUp) {
            keptUpSince = context.now;
        }
    }

    /** The members may know of departures that this process does not, such as the crashes of earlier ones. */
    void checkReports(@Nullable ViewRecord decided) {
        isKeptOutByMembers = decided != null
                && context.lagReports.isReported(context.self.serverId(), StandbyReason.RELAPSED, decided);
        boolean hasSymptom = reason != null && context.now - keptUpSince < 2 * context.options.failureTimeoutNanos();
        if (isKeptOutByMembers && !hasSymptom) {
            reason = StandbyReason.RELAPSED;
        }
    }

    /** Whether this process joins only if there would be no view without it. */
    boolean keepsOut() {
        long nanos = Math.max(
                context.relapses.periodOf(context.self.serverId()),
                VIEW_CHANGES_PER_PERIOD * context.diskPace.viewChangeNanos());
        return context.lagReports.ownWish() != null
                || isKeptOutByMembers
                || reason != null && context.now - keptUpSince < nanos;
    }

    /** Why this process is standby; null if it has been neither demoted nor kept out. */
    @Nullable
    StandbyReason reason() {
        StandbyReason wish = context.lagReports.ownWish();
        return wish == null ? reason : wish;
    }
}
