package org.lockstep.ensemble.core.following;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.time.DoublingDelay;

/**
 * When a standby voter may return to the view: once it has kept up for a while, without a complaint from any member.
 * That period doubles with each demotion, so a server that is often slow causes few view changes.
 */
@NullMarked
public final class Probation {
    private static final int PERIOD_TIMEOUTS_MAX = 128;

    /** A return stops all writes too, so on a slow disk the period is at least this many times as long as that. */
    private static final int VIEW_CHANGES_PER_PERIOD = 10;

    private final Context context;
    private DoublingDelay period;
    private long memberSince;
    private long keptUpSince;
    private @Nullable StandbyReason reason;

    public Probation(Context context) {
        this.context = context;
        period = context.options.doublingTimeout(PERIOD_TIMEOUTS_MAX);
    }

    /** Copying a state starts a new incarnation, but does not make this server any healthier. */
    public void inherit(CarryOver carried) {
        period = period.after(carried.demotions());
        reason = carried.probation();
    }

    public CarryOver carryOver(int exclusions, long aloneNanos) {
        return new CarryOver(exclusions, aloneNanos, period.failures(), reason);
    }

    /** Every 64 failure timeouts as a member cancel one demotion. */
    public void leftView() {
        period = period.halved((context.now - memberSince) / (period.longestNanos() / 2));
    }

    /** This process has joined the view. */
    public void admitted() {
        memberSince = context.now;
        reason = null;
    }

    /** This process has left the view; returns why. */
    public StandbyReason demoted() {
        StandbyReason complaint = context.lagReports.takeComplaint();
        StandbyReason wish = context.lagReports.ownWish();
        if (wish != null && wish != StandbyReason.LOW_DISK) {
            return wish;
        }
        leftView();
        period = period.doubled();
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
        if (counts || hasSlowDisk) {
            reason = hasSlowDisk ? StandbyReason.SLOW_DISK : complaint;
        }
        if (counts || hasSlowDisk || !keepsUp) {
            keptUpSince = context.now;
        }
    }

    /** Whether this process joins only if there would be no view without it. */
    boolean keepsOut() {
        long shortest = Math.max(2 * period.firstNanos(), VIEW_CHANGES_PER_PERIOD * context.diskPace.viewChangeNanos());
        long nanos = Math.max(period.nanos(), shortest);
        return context.lagReports.ownWish() != null || reason != null && context.now - keptUpSince < nanos;
    }

    /** Why this process is standby; null if it has been neither demoted nor kept out. */
    @Nullable
    StandbyReason reason() {
        StandbyReason wish = context.lagReports.ownWish();
        return wish == null ? reason : wish;
    }
}
