package org.lockstep.ensemble.core.following;

import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * Whether this process, outside the view, and each member of it hear each other. A member that one other does not hear stops
 * the view until one of the two is put out again, so who is not heard by all stays out as long as there is a view without it. It
 * keeps its vote, and serves its clients through its feeder, as an observer does.
 *
 * <p>A link that comes and goes would let it in and out for ever. So a link that was broken must have been whole for the length of
 * this server's penalty (rule P3). That wait has a low limit, because a bad network gives strikes to healthy servers too.
 */
public final class Links {
    private static final int WAIT_TIMEOUTS_MAX = 16;

    private final Context context;
    private final StallTimer whole;
    private final StallTimer broken;
    private final StallTimer untrusted;
    private boolean broke;
    private boolean wereWhole;

    public Links(Context context) {
        this.context = context;
        whole = new StallTimer(() -> context.now);
        broken = new StallTimer(context.running::now);
        untrusted = new StallTimer(context.running::now);
    }

    /** Looks at the links with the members of {@code view}; to be called now and then. */
    void look(ViewRecord view) {
        boolean answer = allAnswer(view);
        wereWhole |= answer;
        whole.setWaiting(answer);
        broken.setWaiting(!answer);
        broke |= broken.nanos() > context.options.failureTimeoutNanos();
        broke &= !areWhole();
        untrusted.setWaiting(!areWhole());
    }

    /** A process that has fallen behind keeps watching its links, because a broken one is often the cause. A new one does not. */
    void lookWhileBehind(ViewRecord view) {
        if (wereWhole) {
            look(view);
        }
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
        int serverId = context.self.serverId();
        long nanos = Math.min(context.penalties.nanosOf(serverId), WAIT_TIMEOUTS_MAX * context.options.failureTimeoutNanos());
        return broke || context.penalties.hasRelapsed(serverId) ? nanos : 0;
    }

    /** Whether this process is not to be a member soon: that is known, or a moment has passed. */
    boolean keepOut() {
        long moment = neededNanos() > 0 ? 0 : context.options.failureTimeoutNanos() / 2;
        return untrusted.isWaiting() && untrusted.nanos() >= moment;
    }
}
