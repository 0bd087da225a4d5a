package org.lockstep.ensemble.core.following;

import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;

/**
 * Whether this process, outside the view, and each member of it hear each other. A member that one other does not hear stops
 * the view until one of the two is put out again, so who is not heard by all stays out as long as there is a view without it. It
 * keeps its vote, and serves its clients through its feeder, as an observer does.
 *
 * <p>A link that comes and goes would let it in and out for ever. So a link that was broken must have been whole for a while, for
 * longer after each time that this server was put out of a view in which it had not lived for long.
 */
public final class Links {
    private static final int DOUBLINGS_MAX = 4;
    private static final long NEVER = Long.MAX_VALUE;

    private final Context context;
    private final int exclusions;
    private boolean broke;
    private boolean wereWhole;
    private long wholeSince = NEVER;
    private long brokenSince = NEVER;
    private long waitsSince = NEVER;

    /** {@code exclusions}: how often this server was put out of late. */
    public Links(Context context, int exclusions) {
        this.context = context;
        this.exclusions = exclusions;
    }

    /** With the exclusion of who has lived in views for {@code livedNanos}: how often it was put out of late. */
    public static int exclusions(int before, long livedNanos, EnsembleOptions options) {
        return livedNanos > 2 * wait(DOUBLINGS_MAX, options) ? 1 : before + 1;
    }

    private static long wait(int doublings, EnsembleOptions options) {
        return options.failureTimeoutNanos() << Math.min(doublings, DOUBLINGS_MAX);
    }

    /** Looks at the links with the members of {@code view}; to be called now and then. */
    void look(ViewRecord view) {
        long now = context.now;
        if (allAnswer(view)) {
            wereWhole = true;
            brokenSince = NEVER;
            wholeSince = Math.min(wholeSince, now);
        } else {
            wholeSince = NEVER;
            brokenSince = Math.min(brokenSince, now);
            broke |= now - brokenSince > context.options.failureTimeoutNanos();
        }
        waitsSince = areWhole() ? NEVER : Math.min(waitsSince, now);
    }

    private boolean allAnswer(ViewRecord view) {
        return view.members().stream().allMatch(member -> context.peers.answers(member.serverId(), context.now));
    }

    /** This process has just left the view. Members send each other no answers, so its links count as whole for now. */
    void leftView() {
        wereWhole = true;
    }

    /** Whether some member has never answered, or was silent for a failure timeout and its link is not yet trusted again. */
    boolean isBroken(ViewRecord view) {
        return broke && !areWhole() || !wereWhole && !allAnswer(view);
    }

    /** Whether this process can be a member that everybody hears. */
    boolean areWhole() {
        return wholeSince != NEVER && context.now - wholeSince >= neededNanos();
    }

    private long neededNanos() {
        return broke || exclusions > 1 ? wait(exclusions + 1, context.options) : 0;
    }

    /** Whether this process is not to be a member soon: that is known, or a moment has passed, shorter after an exclusion. */
    boolean keepOut() {
        long moment = neededNanos() > 0 ? 0 : context.options.failureTimeoutNanos() / (exclusions > 0 ? 4 : 2);
        return waitsSince != NEVER && context.now - waitsSince >= moment;
    }

    /** This process slept: it could not hear anybody. */
    void forgive(long gapNanos) {
        brokenSince = brokenSince == NEVER ? NEVER : brokenSince + gapNanos;
        waitsSince = waitsSince == NEVER ? NEVER : waitsSince + gapNanos;
    }
}
