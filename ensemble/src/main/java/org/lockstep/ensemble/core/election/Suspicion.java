package org.lockstep.ensemble.core.election;

import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * Whom this member holds for failed, in one view. Suspicion is sticky in the view and spreads: failed is what the members
 * decide; a slow process may be voted out, learns it, and rejoins. It serves liveness only: a wrong suspicion costs a view
 * change, never data.
 *
 * <p><b>A broken link</b> is not a failed member: two do not hear each other, and others hear them both. One of the two must
 * leave, and if each had the other put out, both would go, or the view would change twice. So all choose alike, by what the
 * others say of the two ({@link #leaves}), and who is to leave suspects nobody for it.
 */
public final class Suspicion {
    private final Context context;
    private final ActiveView view;
    private final int ranks;
    private final LagWatch lagWatch;
    private final StallTimer[] beats;
    private final StallTimer[] deafness;
    private final long[] lagTarget;
    private final StallTimer[] applying;
    private final StallTimer[] flushing;
    private final StallTimer head;
    private long barrier = Order.NONE;
    private final long beganAt;
    private final long startSince;
    private long gone;
    private long suspected;

    public Suspicion(Context context, ActiveView view) {
        this.context = context;
        this.view = view;
        ranks = view.record().members().size();
        lagWatch = new LagWatch(context, view);
        beats = timers();
        deafness = timers();
        lagTarget = new long[ranks];
        Arrays.fill(lagTarget, Order.NONE);
        applying = timers();
        flushing = timers();
        head = new StallTimer(context.running::now);
        head.watch(Order.NONE);
        beganAt = context.now;
        startSince = context.running.now();
    }

    private StallTimer[] timers() {
        return Stream.generate(() -> new StallTimer(context.running::now).restart()).limit(ranks).toArray(StallTimer[]::new);
    }

    boolean any() {
        return suspected != 0;
    }

    /** Whether every other member is unsuspected, hears this one, and has missed no idle heartbeat. */
    public boolean isCalm() {
        for (int k = 0; k < ranks; k++) {
            if (k != view.me() && (beats[k].nanos() > context.schedule.idleHeartbeatNanos() * 3 / 2 || !view.table().hears(k, view.me()))) {
                return false;
            }
        }
        return (suspected | gone) == 0;
    }

    public boolean isSuspected(int rank) {
        return (suspected >> rank & 1) != 0;
    }

    /** The process of this rank is known to be dead. */
    public void gone(int rank) {
        gone |= 1L << rank;
    }

    /** Somebody waits until the medium of every member has reached {@code order}. */
    public void barrier(long order) {
        barrier = view.policy().isLazy() ? order : Order.NONE;
    }

    public void tick() {
        long found = gone | spread();
        long silent = 0;
        for (int k = 0; k < ranks; k++) {
            silent |= k != view.me() && isSilent(k) ? 1L << k : 0;
        }
        view.noteSilent(silent);
        for (int k = 0; k < ranks; k++) {
            boolean unheard = (silent >> k & 1) != 0 | isDeaf(k);
            if (k != view.me() && (isReplaced(k) | lags(k) | (unheard && !isToLeaveFor(k)))) {
                found |= 1L << k;
            }
        }
        found |= blockers() | unflushed() | brokenLinks();
        found &= ~(1L << view.me());
        if ((found & ~suspected) != 0 && canDoWithout(suspected | found)) {
            suspected |= found;
        }
        if (context.peers.hearsMajority()) {
            suspected |= lagWatch.check(suspected);
        }
        view.publishSuspects(suspected);
    }

    /** A suspicion that could not lead to a next view is ignored: wedging the view would help nobody. */
    private boolean canDoWithout(long mask) {
        // Who is to begin this view is among the ranks already.
        long outsiders = (areAllReachable(mask) ? context.peers.spares() : context.peers.outsiders()).stream()
                .filter(member -> view.record().rankOf(member) < 0 && !context.lagReports.isStopping(member.serverId())).count();
        long remaining = ranks - Long.bitCount(mask) + outsiders;
        return context.peers.hearsMajority() && remaining >= context.electorate.minView();
    }

    /** Members that are only slow give way only to servers that are ready. Otherwise the next view would have the same members. */
    private boolean areAllReachable(long mask) {
        return (mask & gone) == 0 && IntStream.range(0, ranks).filter(rank -> (mask >> rank & 1) != 0)
                .allMatch(rank -> context.peers.isReachable(view.record().members().get(rank)));
    }

    private long spread() {
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            if (k != view.me() && !isSuspected(k)) {
                mask |= view.table().suspects(k) & ~winners(k);
            }
        }
        return mask;
    }

    /** Whom {@code rank} suspects though it is itself the one to leave, as they suspect each other. */
    private long winners(int rank) {
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            boolean mutual = (view.table().suspects(rank) >> k & view.table().suspects(k) >> rank & 1) != 0;
            mask |= mutual && k != view.me() && !isSuspected(k) && leaves(rank, k) ? 1L << k : 0;
        }
        return mask;
    }

    /**
     * Who is to leave because of a broken link between two others. They say so themselves; a link that works one way only they
     * would notice later. Both were heard here just now, so neither stands still; and they have had the time to meet.
     */
    private long brokenLinks() {
        long mask = 0;
        boolean young = context.now - beganAt <= 2 * context.options.failureTimeoutNanos();
        for (int one = 0; one < ranks && !young; one++) {
            for (int other = 0; other < ranks; other++) {
                if (one != other && isWell(one) && isWell(other) && !view.table().hears(one, other)) {
                    mask |= 1L << (leaves(one, other) ? one : other);
                }
            }
        }
        return mask;
    }

    private boolean isWell(int rank) {
        return rank != view.me() && !isSuspected(rank)
                && beats[rank].nanos() < context.options.failureTimeoutNanos() / 2;
    }

    /** Whether the link with that member is broken, others reach it, and it is for this one to leave. */
    private boolean isToLeaveFor(int rank) {
        return links(rank, view.me()) > 0 && leaves(view.me(), rank);
    }

    /** Whether {@code one} leaves, of two that do not hear each other: who has fewer links, else who has the higher rank. */
    private boolean leaves(int one, int other) {
        int difference = links(one, other) - links(other, one);
        return difference < 0 || difference == 0 && one > other;
    }

    /** How many members, of those that are heard here and without {@code except}, hear {@code rank} and are heard by it. */
    private int links(int rank, int except) {
        int count = 0;
        for (int k = 0; k < ranks; k++) {
            boolean isHeard = k == view.me() ? isFresh(rank) : isFresh(k) && view.table().hears(k, rank);
            // Who is silent here has said nothing of late about whom it hears.
            boolean hears = !isFresh(rank) || view.table().hears(rank, k);
            count += k != rank && k != except && isHeard && hears ? 1 : 0;
        }
        return count;
    }

    private boolean isFresh(int rank) {
        return beats[rank].nanos() <= context.options.failureTimeoutNanos();
    }

    /**
     * It does not raise its heartbeat. Before it has begun the view it has none: whatever is heard of it shows that it lives,
     * and its disk may take as long for that as one may that holds back a slot.
     */
    private boolean isSilent(int rank) {
        beats[rank].watch(view.table().heartbeat(rank));
        Peers.Peer peer = context.peers.of(view.serverId(rank));
        if (peer != null && !view.table().hasStarted(rank) && context.running.now() - startSince <= context.diskPace.slowTimeoutNanos()) {
            beats[rank].limitTo(context.running.now() - peer.heardAt);
        }
        return beats[rank].nanos() > context.options.failureTimeoutNanos();
    }

    /** A link that works one way only is no link. */
    private boolean isDeaf(int rank) {
        if (view.table().hears(rank, view.me())) {
            deafness[rank].restart();
        }
        return deafness[rank].nanos() > context.options.failureTimeoutNanos();
    }

    /** Another process speaks for that server: the member is dead. */
    private boolean isReplaced(int rank) {
        MemberId member = view.record().members().get(rank);
        Peers.Peer peer = context.peers.of(member.serverId());
        return peer != null && peer.member != null && !peer.member.equals(member) && peer.heardAt > startSince;
    }

    /** It does not apply what was delivered here long ago. */
    private boolean lags(int rank) {
        if (view.table().applied(rank) >= lagTarget[rank]) {
            lagTarget[rank] = view.sequencer().delivered();
            applying[rank].restart();
        }
        return applying[rank].nanos() > context.diskPace.slowTimeoutNanos();
    }

    /** Who has held back the next slot for too long; nobody as long as it may be this member itself. */
    private long blockers() {
        long order = view.sequencer().firstPendingOrder();
        if (head.watch(order, order != Order.NONE) <= context.diskPace.slowTimeoutNanos()) {
            return 0;
        }
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            boolean holdsBack = view.table().secured(k, Order.rank(order)) < Order.index(order)
                    || !view.table().isFlushedByEnough(Order.rank(order), Order.index(order))
                            && view.table().flushed(k, Order.rank(order)) < Order.index(order)
                    || Order.of(view.sequencer().claim(k) + 1, k) <= order;
            mask |= holdsBack ? 1L << k : 0;
        }
        return (mask >> view.me() & 1) != 0 ? 0 : mask;
    }

    /**
     * Whose medium stands still although slots wait for it; nobody as long as this member's own does. Under {@code durable} no
     * write waits for it while enough others flush, but what it has not flushed fills its memory.
     */
    private long unflushed() {
        long wanted = view.policy().isLazy() ? barrier : view.sequencer().delivered();
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            long mark = view.table().flushedMarks()[k];
            mask |= flushing[k].watch(mark, mark < wanted) > context.diskPace.slowTimeoutNanos() ? 1L << k : 0;
        }
        return (mask >> view.me() & 1) != 0 ? 0 : mask;
    }
}
