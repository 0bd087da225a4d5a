package org.lockstep.ensemble.core.following;

import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * Whether this process, outside the view, and each member of it hear each other. A member that one other does not hear stops
 * the view until one of the two is put out again, so who is not heard by all stays out as long as there is a view without it. It
 * keeps its vote, and serves its clients through its feeder, as an observer does.
 *
 * <p>A link that comes and goes would let it in and out for ever. So a link that was broken must have been whole for a while, for
 * longer after each time that this server was put out of a view in which it had not lived for long.
 */
public final class Links {
    private static final int WAIT_TIMEOUTS_MAX = 16;

    private final Context context;
    private final int exclusions;
    private final StallTimer whole;
    private final StallTimer broken;
    private final StallTimer untrusted;
    private boolean broke;
    private boolean wereWhole;

    /** {@code exclusions}: how often this server was put out of late. */
    public Links(Context context, int exclusions) {
        this.context = context;
        this.exclusions = exclusions;
        whole = new StallTimer(() -> context.now);
        broken = new StallTimer(context.running::now);
        untrusted = new StallTimer(context.running::now);
    }

    /** With the exclusion of who has lived in views for {@code livedNanos}: how often it was put out of late. */
    public static int exclusions(int before, long livedNanos, EnsembleOptions options) {
        return livedNanos > 2 * WAIT_TIMEOUTS_MAX * options.failureTimeoutNanos() ? 1 : before + 1;
    }

    /** Looks at the links with the members of {@code view}; to be called now and then. */
    void look(ViewRecord view) {
        boolean answer = allAnswer(view);
        wereWhole |= answer;
        whole.setWaiting(answer);
        broken.setWaiting(!answer);
        broke |= broken.nanos() > context.options.failureTimeoutNanos();
        untrusted.setWaiting(!areWhole());
    }

    private boolean allAnswer(ViewRecord view) {
        return view.members().stream().allMatch(member -> context.peers.answers(member.serverId()));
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
        return whole.isWaiting() && whole.nanos() >= neededNanos();
    }

    private long neededNanos() {
        return broke || exclusions > 1 ? context.options.doublingTimeout(WAIT_TIMEOUTS_MAX).after(exclusions + 1).nanos() : 0;
    }

    /** Whether this process is not to be a member soon: that is known, or a moment has passed, shorter after an exclusion. */
    boolean keepOut() {
        long moment = neededNanos() > 0 ? 0 : context.options.failureTimeoutNanos() / (exclusions > 0 ? 4 : 2);
        return untrusted.isWaiting() && untrusted.nanos() >= moment;
    }
}
