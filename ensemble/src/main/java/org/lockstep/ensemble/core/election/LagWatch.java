package org.lockstep.ensemble.core.election;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.LagMeter;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * Decides which members of one view move to standby. Each member reports the voters that lag, and a member is demoted
 * only if all the remaining ones report it. So nothing happens when all are slow. A bad link makes its two ends blame
 * each other, and the server that all the others blame is the sick one.
 */
@NullMarked
final class LagWatch {
    /** A member gets this many lag timeouts if only its disk hangs, or if a standby would have to replace it. */
    private static final int PATIENT_TIMEOUTS = 4;

    /** TCP needs at most about this long to repair one lost packet. */
    private static final long RETRANSMISSION_NANOS = 250_000_000;

    private static final int DOUBTFUL_BLAME_DIVISOR = 8;

    private final Context context;
    private final ActiveView view;
    private final LagMeter meter;
    private final int ranks;
    private final Map<Integer, StandbyReason> report = new TreeMap<>();
    private long head = Order.NONE;
    private long headSince;
    private long checkedAt;

    /** The last time at which this member had not yet fsynced the next slot. */
    private long headUnsyncedAt;

    LagWatch(Context context, ActiveView view) {
        this.context = context;
        this.view = view;
        meter = context.lagMeter;
        ranks = view.record().members().size();
    }

    /** Updates this member's report, and returns the ranks to demote besides those in {@code suspected}. */
    long check(long suspected) {
        if (!ViewRecord.allowsStandby(view.record())) {
            return 0;
        }
        report.clear();
        long lagging = meter.isEnabledIn(view.record()) ? findLagging() : 0;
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
        if (lagging != 0 && !isAgreed(lagging, suspected | demoted)) {
            lagging &= stalled(); // a lasting report that nobody shares must not protect a frozen member
        }
        return lagging != 0 && isAgreed(lagging, suspected | demoted) ? demoted | demote(lagging) : demoted;
    }

    private long stalled() {
        long found = 0;
        for (int rank = 0; rank < ranks; rank++) {
            found |= report.get(view.serverId(rank)) == StandbyReason.STALLED ? 1L << rank : 0;
        }
        return found;
    }

    /** Fills the report, and returns the ranks of the members in it. */
    private long findLagging() {
        long order = view.sequencer().firstPendingOrder();
        if (order != head || order == Order.NONE) {
            head = order;
            headSince = context.awake.now();
        }
        if (headSince == context.awake.now() || !hasFsyncedHead(view.me())) {
            headUnsyncedAt = context.awake.now();
        }
        long waited = context.awake.now() - headSince;
        if (waited > 0 && !view.isWedged()) {
            blameBlockers(waited);
        }
        checkedAt = context.awake.now();
        long lagging = 0;
        for (int rank = 0; rank < ranks; rank++) {
            StandbyReason reason = judgeMember(rank, waited);
            if (reason != null) {
                report.put(view.serverId(rank), reason);
                lagging |= 1L << rank;
            }
        }
        for (int serverId : context.electorate.voterIds()) {
            if (view.record().memberOn(serverId) == null && context.peers.hears(serverId)) {
                judgeOutsider(serverId);
            }
        }
        return lagging;
    }

    /**
     * If a member that responds lacks a third member's slot, either end of their link may be at fault. An end that has
     * another bad link gets the blame. Without such evidence the wait counts for little, unless the link stays blocked
     * and one of the two has to go.
     */
    private void blameBlockers(long waited) {
        long step = context.awake.now() - checkedAt;
        int sender = Order.rank(head);
        for (int rank = 0; rank < ranks; rank++) {
            if (blocksHead(rank)) {
                boolean isCertain = isCertainlyAtFault(rank, waited);
                if (isCertain) {
                    meter.noteDelay(view.serverId(rank), waited);
                }
                boolean isReceiver = isCertain || isReportedByThird(rank, sender);
                boolean isSender = !isReceiver && isReportedByThird(sender, rank);
                boolean isDoubtful = !isReceiver && !isSender && waited <= RETRANSMISSION_NANOS;
                long blamed = isDoubtful ? step / DOUBTFUL_BLAME_DIVISOR : step;
                meter.blame(view.serverId(isSender ? sender : rank), view.record(), waited, blamed);
            }
        }
    }

    /** Whether a member that is at neither end of this link reports {@code end}. */
    private boolean isReportedByThird(int end, int otherEnd) {
        for (int rank = 0; rank < ranks; rank++) {
            if (rank != end
                    && rank != otherEnd
                    && context.lagReports.of(view.serverId(rank), view.serverId(end)) == StandbyReason.BUSY) {
                return true;
            }
        }
        return false;
    }

    /** Whether the cause lies in that member, or in its link with this one. Installing the view is no fault. */
    private boolean isCertainlyAtFault(int rank, long waited) {
        int sender = Order.rank(head);
        return rank == view.me()
                || view.table().hasStarted(rank)
                        && (sender == view.me() || sender == rank || meter.silenceOf(view.serverId(rank)) >= waited);
    }

    /** {@code waited}: for how long the next slot has not become stable. */
    private @Nullable StandbyReason judgeMember(int rank, long waited) {
        int serverId = view.serverId(rank);
        if (waited > 0 || view.isWedged()) {
            long timeout = meter.timeoutOf(serverId, view.record());
            if (meter.silenceOf(serverId) >= timeout && (view.isWedged() || waited >= timeout / 2)) {
                return StandbyReason.STALLED;
            }
        }
        if (meter.isDistant(serverId, view.record())) {
            return StandbyReason.DISTANT;
        }
        boolean isStuck = waited > 0 && (hasHungDisk(rank) || receivesNothing(rank, waited));
        return isStuck || meter.isHarmful(serverId, view.record()) ? StandbyReason.BUSY : null;
    }

    /**
     * Whether that member is heard, but the next slot does not get through to it. This must not wait for a long lag
     * timeout: after a failure timeout, that member would suspect the healthy sender.
     */
    private boolean receivesNothing(int rank, long waited) {
        if (waited < context.options.failureTimeoutNanos() / 2 || rank == view.me() || !blocksHead(rank)) {
            return false;
        }
        int serverId = view.serverId(rank);
        int sender = Order.rank(head);
        boolean senderSaysSo =
                sender != view.me() && context.lagReports.of(view.serverId(sender), serverId) == StandbyReason.BUSY;
        return meter.silenceOf(serverId) < waited / 2 && (senderSaysSo || meter.unansweredNanos(serverId) > waited / 2);
    }

    private boolean blocksHead(int rank) {
        return view.table().secured(rank, Order.rank(head)) < Order.index(head)
                || Order.of(view.sequencer().claim(rank) + 1, rank) <= head;
    }

    private boolean hasFsyncedHead(int rank) {
        return view.table().flushed(rank, Order.rank(head)) >= Order.index(head);
    }

    /** Whether the next slot has waited much longer for that member's disk than for this member's. */
    private boolean hasHungDisk(int rank) {
        if (head == Order.NONE || !waitsForDiskOf(rank)) {
            return false;
        }
        long patience = Math.max(
                PATIENT_TIMEOUTS * meter.timeoutOf(view.serverId(rank), view.record()),
                context.diskPace.viewChangeNanos());
        if (blocksHead(rank)) {
            patience = Math.max(patience, context.options.failureTimeoutNanos());
        }
        return context.awake.now() - headUnsyncedAt > patience + context.relapses.extraDiskNanos(view.serverId(rank));
    }

    /** A missing append could also be the fault of a link, unless that member blames itself. */
    private boolean waitsForDiskOf(int rank) {
        if (hasFsyncedHead(rank)) {
            return false;
        }
        int serverId = view.serverId(rank);
        return blocksHead(rank)
                ? context.lagReports.of(serverId, serverId) == StandbyReason.BUSY
                : !view.table().isFlushedByEnough(Order.rank(head), Order.index(head));
    }

    /** A voter outside the view learns from these reports whether it may return. */
    private void judgeOutsider(int serverId) {
        if (meter.isDistant(serverId, view.record())) {
            report.put(serverId, StandbyReason.DISTANT);
        } else if (context.relapses.keepsOut(serverId, view.record())) {
            report.put(serverId, StandbyReason.RELAPSED);
        } else if (meter.isStalled(serverId, view.record())
                || meter.unansweredNanos(serverId) > context.options.failureTimeoutNanos() / 2) {
            // Behind a long queue it is still heard, but too few answers come to measure its round trip.
            report.put(serverId, StandbyReason.STALLED);
        }
    }

    /** The members that ask to leave, as far as the view can do without them. */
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

    /** Whether all remaining members report all of {@code lagging}, and can form a view. */
    private boolean isAgreed(long lagging, long leaving) {
        long out = lagging | leaving;
        boolean allWorthReplacing = true;
        for (long left = lagging; left != 0; left &= left - 1) {
            int serverId = view.serverId(Long.numberOfTrailingZeros(left));
            allWorthReplacing &= meter.silenceOf(serverId) > PATIENT_TIMEOUTS * meter.timeoutOf(serverId, view.record())
                    || hasHungDisk(Long.numberOfTrailingZeros(left));
            for (int rank = 0; rank < ranks; rank++) {
                if ((out >> rank & 1) == 0 && context.lagReports.of(view.serverId(rank), serverId) == null) {
                    return false;
                }
            }
        }
        return allWorthReplacing
                ? isEnough(out, replacements())
                : isEnough(out, 0) && context.electorate.keepsMember(view.record(), out);
    }

    /** A spare with a low disk may refuse writes, so it is worth waiting out the failure timeout first. */
    private int replacements() {
        return (int) context.peers.spares().stream()
                .filter(spare -> context.lagReports.of(spare.serverId(), spare.serverId()) != StandbyReason.LOW_DISK)
                .count();
    }

    private boolean isEnough(long out, int replacements) {
        return ranks - Long.bitCount(out) + replacements >= context.electorate.minView();
    }

    private long demote(long lagging) {
        for (long left = lagging; left != 0; left &= left - 1) {
            int rank = Long.numberOfTrailingZeros(left);
            StandbyReason reason = report.getOrDefault(view.serverId(rank), StandbyReason.STALLED);
            if (hasHungDisk(rank)) {
                context.relapses.diskSeemsHung(view.serverId(rank));
            }
            context.out.note("is moving server " + view.serverId(rank) + " to standby: " + reason.description());
        }
        return lagging;
    }
}
