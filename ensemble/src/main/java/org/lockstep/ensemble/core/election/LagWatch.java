package org.lockstep.ensemble.core.election;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.health.HealthRules;
import org.lockstep.ensemble.core.health.Verdict;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * Decides which members of one view move to standby. Each member reports the voters that lag, and a member is demoted
 * only if all the remaining ones report it. So nothing happens when all are slow. A bad link makes its two ends blame
 * each other, and the server that all the others blame is the sick one.
 */
@NullMarked
final class LagWatch {
    private final Context context;
    private final ActiveView view;
    private final HealthMonitor monitor;
    private final Verdict[] verdicts;
    private final int ranks;
    private final Map<Integer, StandbyReason> report = new TreeMap<>();

    /** @param verdicts on the members, by rank; the caller keeps them up to date */
    LagWatch(Context context, ActiveView view, HealthMonitor monitor, Verdict[] verdicts) {
        this.context = context;
        this.view = view;
        this.monitor = monitor;
        this.verdicts = verdicts;
        ranks = view.record().members().size();
    }

    /** Updates this member's report, and returns the ranks to demote besides those in {@code suspected}. */
    long check(long suspected) {
        report.clear();
        long lagging = findLagging();
        StandbyReason wish = context.lagReports.ownWish();
        boolean leaves = wish != null && mayLeave(wish, suspected | 1L << view.me());
        if (leaves) {
            report.put(context.self.serverId(), wish);
        }
        context.lagReports.publish(report);
        if (leaves) {
            return 0;
        }
        long demoted = volunteers(suspected);
        lagging &= ~(suspected | demoted | 1L << view.me());
        return lagging != 0 && isAgreed(lagging, suspected | demoted) ? demoted | demote(lagging) : demoted;
    }

    /** Fills the report, and returns the ranks of the members in it. */
    private long findLagging() {
        long lagging = 0;
        for (int rank = 0; rank < ranks; rank++) {
            lagging |= addToReport(view.serverId(rank), verdicts[rank]) ? 1L << rank : 0;
        }
        // A voter outside the view learns from these reports whether it may return.
        monitor.outsiders().forEach((serverId, voter) -> addToReport(serverId, monitor.judge(voter)));
        return lagging;
    }

    private boolean addToReport(int serverId, Verdict verdict) {
        StandbyReason reason = verdict.standbyReason();
        if (reason != null) {
            report.put(serverId, reason);
        }
        return reason != null;
    }

    /** Rule D2: the members that ask to leave, as far as the view can do without them. */
    private long volunteers(long suspected) {
        long found = 0;
        for (int rank = 0; rank < ranks; rank++) {
            StandbyReason reason = context.lagReports.of(view.serverId(rank), view.serverId(rank));
            if (rank != view.me()
                    && reason != null
                    && reason.isVoluntary()
                    && mayLeave(reason, suspected | found | 1L << rank)) {
                found |= 1L << rank;
            }
        }
        return found & ~suspected;
    }

    /**
     * A volunteer may hand over to a standby, because it still votes meanwhile. Unless it is stopping, it stays if a
     * pending change of voters needs it, or it would be admitted again at once.
     */
    private boolean mayLeave(StandbyReason wish, long out) {
        return isEnough(out, context.lagReports.successorsFor(wish))
                && (wish == StandbyReason.STOPPING || context.electorate.keepsMember(view.record(), out));
    }

    /** Rule D3: whether all remaining members report all of {@code lagging}, and can form a view. */
    private boolean isAgreed(long lagging, long leaving) {
        long out = lagging | leaving;
        for (long left = lagging; left != 0; left &= left - 1) {
            int serverId = view.serverId(Long.numberOfTrailingZeros(left));
            for (int rank = 0; rank < ranks; rank++) {
                if ((out >> rank & 1) == 0 && context.lagReports.of(view.serverId(rank), serverId) == null) {
                    return false;
                }
            }
        }
        return canDoWithout(lagging, leaving);
    }

    /** Rule D4. */
    private boolean canDoWithout(long lagging, long leaving) {
        long out = lagging | leaving;
        if (areWorthReplacing(lagging, false)) {
            boolean takesSick = areWorthReplacing(lagging, true);
            long spares = context.peers.spares().stream()
                    .map(spare -> context.lagReports.of(spare.serverId(), spare.serverId()))
                    .filter(reason -> takesSick || StandbyReason.isHealthySpare(reason))
                    .count();
            return isEnough(out, (int) spares);
        }
        return isEnough(out, 0) && context.electorate.keepsMember(view.record(), out);
    }

    private boolean areWorthReplacing(long lagging, boolean isStandbySick) {
        for (long left = lagging; left != 0; left &= left - 1) {
            if (!HealthRules.isWorthReplacing(monitor.member(Long.numberOfTrailingZeros(left)), isStandbySick)) {
                return false;
            }
        }
        return true;
    }

    private boolean isEnough(long out, int replacements) {
        return ranks - Long.bitCount(out) + replacements >= context.electorate.minView();
    }

    private long demote(long lagging) {
        for (long left = lagging; left != 0; left &= left - 1) {
            int rank = Long.numberOfTrailingZeros(left);
            StandbyReason reason = report.getOrDefault(view.serverId(rank), StandbyReason.STALLED);
            context.out.note("is moving server " + view.serverId(rank) + " to standby: " + reason.description()
                    + verdicts[rank].logSuffix());
        }
        return lagging;
    }
}
