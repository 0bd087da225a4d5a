package org.lockstep.ensemble.core.election;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.LagMeter;
import org.lockstep.ensemble.core.health.Observation;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.time.StallTimer;

/** Times the first slot that is not stable yet, and finds the members that hold it up. */
@NullMarked
final class NextSlot {
    /** TCP needs at most about this long to repair one lost packet. */
    private static final long RETRANSMISSION_NANOS = 250_000_000;

    private static final int DOUBTFUL_BLAME_DIVISOR = 8;

    private final Context context;
    private final ActiveView view;
    private final LagMeter meter;
    private final int ranks;
    private final StallTimer stall;
    private long head = Order.NONE;

    /** The slot at the last {@link #measureLag}. The three times below are by {@link Context#awake}. */
    private long measuredHead = Order.NONE;

    private long headSince;
    private long measuredAt;

    /** The last time at which this member had not yet fsynced the slot. */
    private long headUnsyncedAt;

    NextSlot(Context context, ActiveView view) {
        this.context = context;
        this.view = view;
        meter = context.lagMeter;
        ranks = view.record().members().size();
        stall = new StallTimer(context.running::now);
        stall.watch(Order.NONE);
    }

    void tick() {
        head = view.sequencer().firstPendingOrder();
        stall.watch(head, head != Order.NONE);
    }

    /** For how long that member has held up the slot; 0 while this member may be at fault itself. */
    long heldUpNanos(int rank) {
        return head != Order.NONE && holdsUp(rank) && !holdsUp(view.me()) ? stall.nanos() : 0;
    }

    boolean lacksFsync(int rank) {
        return head != Order.NONE && !hasFsynced(rank);
    }

    private boolean holdsUp(int rank) {
        return lacksSlot(rank) || !isFsyncedByEnough() && !hasFsynced(rank);
    }

    private boolean lacksSlot(int rank) {
        return view.table().secured(rank, Order.rank(head)) < Order.index(head)
                || Order.of(view.sequencer().claim(rank) + 1, rank) <= head;
    }

    private boolean hasFsynced(int rank) {
        return view.table().flushed(rank, Order.rank(head)) >= Order.index(head);
    }

    private boolean isFsyncedByEnough() {
        return view.table().isFlushedByEnough(Order.rank(head), Order.index(head));
    }

    /** Charges the time since the last call to the members that hold up the slot. */
    void measureLag() {
        if (head != measuredHead || head == Order.NONE) {
            measuredHead = head;
            headSince = context.awake.now();
        }
        if (waitedNanos() == 0 || !hasFsynced(view.me())) {
            headUnsyncedAt = context.awake.now();
        }
        if (waitedNanos() > 0 && !view.isWedged()) {
            blame(waitedNanos(), context.awake.now() - measuredAt);
        }
        measuredAt = context.awake.now();
    }

    private long waitedNanos() {
        return context.awake.now() - headSince;
    }

    /** Records what the slot shows about that member's lag. */
    void observeLag(int rank, Observation member) {
        boolean waits = waitedNanos() > 0;
        member.slotWaitNanos = waitedNanos();
        member.lacksSlot = waits && lacksSlot(rank);
        int sender = Order.rank(head);
        // A sender that reports itself waits for its disk, and not for a link.
        member.isBlamedBySender = waits && sender != view.me() && sender != rank && blames(sender, rank);
        member.diskWaitNanos = waits && waitsForDiskOf(rank) ? context.awake.now() - headUnsyncedAt : 0;
    }

    /** A missing append could also be the fault of a link, unless that member blames itself. */
    private boolean waitsForDiskOf(int rank) {
        return !hasFsynced(rank) && (lacksSlot(rank) ? blames(rank, rank) : !isFsyncedByEnough());
    }

    private boolean blames(int reporter, int rank) {
        return context.lagReports.of(view.serverId(reporter), view.serverId(rank)) == StandbyReason.BUSY;
    }

    /**
     * If a member that responds lacks a third member's slot, either end of their link may be at fault. The wait then
     * counts for little, unless the link stays blocked and one of the two has to go.
     */
    private void blame(long waited, long step) {
        // An append can wait behind an fsync, and the other disks may be no slower than this one.
        boolean blamesOthers = !context.diskPace.isViewChangeCostly();
        for (int rank = 0; rank < ranks; rank++) {
            if (lacksSlot(rank) && (blamesOthers || rank == view.me())) {
                boolean isCertain = isCertainlyAtFault(rank, waited);
                if (isCertain) {
                    meter.noteDelay(view.serverId(rank), waited);
                }
                boolean isDoubtful = !isCertain && waited <= RETRANSMISSION_NANOS;
                long blamed = isDoubtful ? step / DOUBTFUL_BLAME_DIVISOR : step;
                meter.blame(view.serverId(rank), view.record(), waited, blamed);
            }
        }
    }

    /** Whether the cause lies in that member, or in its link with this one. Installing the view is no fault. */
    private boolean isCertainlyAtFault(int rank, long waited) {
        int sender = Order.rank(head);
        return rank == view.me()
                || view.table().hasStarted(rank)
                        && (sender == view.me() || sender == rank || meter.silenceOf(view.serverId(rank)) >= waited);
    }
}
