package org.lockstep.ensemble.core.election;

import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.time.DoublingDelay;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * When a live member coordinates the election of the next view: the lowest-ranked unsuspected member at once, the others
 * after it, each a while later, unless somebody is at work.
 */
public final class Succession {
    /** A restarted voter serves nobody until it is admitted, so its wait must not grow with the failure timeout. */
    private static final long ADMISSION_WAIT_NANOS_MAX = 500_000_000;

    /** On slow disks, an admission waits for this many times as long as it would stop writes. */
    private static final int WAITS_PER_COSTLY_ADMISSION = 10;

    private final Context context;
    private final ActiveView view;
    private final Suspicion suspicion;
    private final StallTimer wish;
    private final StallTimer admission;
    private final long beganAt;
    private boolean planned;
    private DoublingDelay backOff;
    private long activityAt = Long.MIN_VALUE / 2;

    /** {@code before}: of the view before, or null. */
    public Succession(Context context, ActiveView view, Suspicion suspicion, Succession before) {
        this.context = context;
        this.view = view;
        this.suspicion = suspicion;
        beganAt = context.now;
        wish = new StallTimer(() -> context.now);
        admission = new StallTimer(() -> context.now);
        backOff = before == null ? newBackOff(context.options) : before.backOff.halved(1);
    }

    /**
     * A rival's patience, which doubles with each failed attempt, so that rivals draw apart. However small it begins, it must come to
     * exceed a coordinator's silence, or rivals would interrupt every attempt that waits for a joiner. It grows by at most the
     * length of an attempt.
     */
    public static DoublingDelay newBackOff(EnsembleOptions options) {
        return new DoublingDelay(options.patienceNanos(), options.patienceNanos() + Coordinator.longest(options));
    }

    /** A view change is asked for, with whoever is a member now. */
    public void plan() {
        planned = true;
    }

    /** An own attempt has failed: rivals that disturb each other draw apart. */
    public void failed() {
        backOff = backOff.doubled();
        activity();
    }

    /** Some coordinator is at work. */
    public void activity() {
        activityAt = context.running.now();
    }

    /** Whether a view change was wanted at the last {@link #isDue}, or the view is too young to tell. */
    public boolean isWanted() {
        return wish.isWaiting() || context.now - beganAt <= context.options.patienceNanos();
    }

    public boolean isDue() {
        long patience = context.options.patienceNanos();
        boolean wanted = planned || suspicion.any() || view.isWedged()
            || isSettled(Math.min(patience, ADMISSION_WAIT_NANOS_MAX)) && isAdmissionDue()
            || isSettled(patience) && (canChangeVoters() || context.settings.isChangeDue(view.record()));
        wish.setWaiting(wanted);
        if (!wanted) {
            return false;
        }
        long waited = Math.min(wish.nanos(), context.running.now() - activityAt - patience);
        // Who is to go could only have the voters stay as they are.
        long others = yields(view.me()) ? Coordinator.longest(context.options) : 0;
        long due = (position() - 1) * patience + backOff.nanos() + others;
        return context.peers.hearsMajority() && waited >= due;
    }

    /** Whether everybody has begun the view, a while ago: before that nothing is improved. */
    private boolean isSettled(long waitNanos) {
        for (int k = 0; k < view.record().members().size(); k++) {
            if (k != view.me() && !view.table().hasStarted(k)) {
                return false;
            }
        }
        return context.now - beganAt > waitNanos;
    }

    /** Rule P9: an incident is usually over before the wait is, but disks that are always slow keep nobody out. */
    private boolean isAdmissionDue() {
        admission.setWaiting(canAdmit());
        return admission.isWaiting() && (!context.diskPace.isViewChangeCostly()
                || admission.nanos() > WAITS_PER_COSTLY_ADMISSION * context.diskPace.viewChangeNanos());
    }

    /** Whether learners among the voters have caught up. */
    private boolean canAdmit() {
        return context.peers.joinCandidates(view.record().viewId(), false).stream()
                .anyMatch(learner -> context.electorate.isVoter(learner.serverId()) && !view.record().members().contains(learner));
    }

    /** Whether the voters are to be others, and this member is one of those. */
    private boolean canChangeVoters() {
        return context.electorate.isToChange(context.peers, context.now) && !isToGo(view.me());
    }

    private boolean isToGo(int rank) {
        Roster next = context.electorate.due(context.peers, context.now);
        return next != null && !next.voterIds().contains(view.serverId(rank));
    }

    /** Whether this member leaves the next view to one that remains a voter. */
    private boolean yields(int rank) {
        return isToGo(rank) && context.electorate.keepsMember(view.record(), 0);
    }

    private int position() {
        int position = 0;
        for (int k = 0; k < view.me(); k++) {
            position += suspicion.isSuspected(k) || yields(k) ? 0 : 1;
        }
        return position;
    }
}
