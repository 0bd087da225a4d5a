package org.lockstep.ensemble.core.election;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.health.Verdict;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * Whom this member holds for failed, in one view. Suspicion is sticky in the view and spreads: failed is what the members
 * decide; a slow process may be voted out, learns it, and rejoins. It serves liveness only: a wrong suspicion costs a view
 * change, never data.
 */
public final class Suspicion {
    private final Context context;
    private final ActiveView view;
    private final int ranks;
    private final HealthMonitor monitor;
    private final LagWatch lagWatch;
    private final Verdict[] verdicts;
    private long suspected;

    public Suspicion(Context context, ActiveView view) {
        this.context = context;
        this.view = view;
        ranks = view.record().members().size();
        monitor = new HealthMonitor(context, view);
        verdicts = new Verdict[ranks];
        Arrays.fill(verdicts, Verdict.HEALTHY);
        lagWatch = new LagWatch(context, view, monitor, verdicts);
    }

    public HealthMonitor monitor() {
        return monitor;
    }

    boolean any() {
        return suspected != 0;
    }

    /** Whether every other member is unsuspected, hears this one, and has missed no idle heartbeat. */
    public boolean isCalm() {
        for (int k = 0; k < ranks; k++) {
            if (k != view.me() && (monitor.heartbeatSilenceNanos(k) > context.schedule.idleHeartbeatNanos() * 3 / 2
                    || monitor.hasExited(k) || !view.table().hears(k, view.me()))) {
                return false;
            }
        }
        return suspected == 0;
    }

    public boolean isSuspected(int rank) {
        return (suspected >> rank & 1) != 0;
    }

    /** This member's own verdict on that rank: the one at the time of its suspicion, or else the latest. */
    public Verdict verdictOn(int rank) {
        return verdicts[rank];
    }

    /** The process of this rank is known to be dead. */
    public void gone(int rank) {
        monitor.exited(rank);
    }

    /** Somebody waits until the medium of every member has reached {@code order}. */
    public void barrier(long order) {
        monitor.barrier(order);
    }

    public void tick() {
        long found = spread();
        monitor.tick();
        for (int k = 0; k < ranks; k++) {
            if (!isSuspected(k)) {
                verdicts[k] = monitor.judge(monitor.member(k));
                found |= verdicts[k].failure() != null ? 1L << k : 0;
            }
        }
        found &= ~(1L << view.me());
        if ((found & ~suspected) != 0 && canDoWithout(suspected | found)) {
            suspected |= found;
        }
        if (context.peers.hearsMajority()) {
            suspected |= lagWatch.check(suspected);
        }
        view.publishSuspects(suspected);
    }

    /** Rule D1: a suspicion that could not lead to a next view is ignored: wedging the view would help nobody. */
    private boolean canDoWithout(long mask) {
        // Who is to begin this view is among the ranks already.
        long outsiders = (areAllReachable(mask) ? context.peers.spares() : context.peers.outsiders()).stream()
                .filter(member -> view.record().rankOf(member) < 0 && !context.lagReports.isStopping(member.serverId())).count();
        long remaining = ranks - Long.bitCount(mask) + outsiders;
        return context.peers.hearsMajority() && remaining >= context.electorate.minView();
    }

    /** Members that are only slow give way only to servers that are ready. Otherwise the next view would have the same members. */
    private boolean areAllReachable(long mask) {
        return IntStream.range(0, ranks).filter(rank -> (mask >> rank & 1) != 0)
                .allMatch(rank -> !monitor.hasExited(rank) && context.peers.isReachable(view.record().members().get(rank)));
    }

    private long spread() {
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            if (k != view.me() && !isSuspected(k)) {
                mask |= view.table().suspects(k);
            }
        }
        return mask;
    }
}
