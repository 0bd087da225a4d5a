package org.lockstep.ensemble.core.context;

import java.util.List;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.time.RunningClock;

/**
 * Who may answer reads: only a member that certainly is in the view still, since whoever was voted out without knowing it would
 * answer from the past.
 *
 * <p>A member asks the voters for a lease when reads need one, and states how long it will rely on it. The member is a voter, too.
 * With grants from a majority, itself included, it may read until the lease ends. A voter accepts a view that leaves out a member
 * only when the stated time, plus a quarter, has passed since its last grant, and it grants that member nothing while it holds or has
 * accepted such a view. The majority that a view needs has a voter in common with the one that granted, so no view without the
 * member is decided while the member may read. Clocks need not agree, but their rates must differ by less than a quarter.
 *
 * <p>A view with other voters ends all grants in the same way, because its majorities need not overlap with the old ones. For the same
 * reason a voter then grants only to members that know of that view: any other would count the grant towards a majority of the old
 * voters.
 *
 * <p>Without reads, a member asks for a lease of no length with its idle heartbeat. That delays no failover, and proves afterwards
 * that it was still a member, which is all that sessions need.
 *
 * <p>A voter skips the wait in two cases only: the member has returned its lease, or another process has taken over its data
 * directory, which is locked while the first one lives. Leases are therefore short, because a fail-over waits for one
 * ({@link LeaseLength}). A restarted voter does not know what it granted before, and assumes the longest possible lease until
 * the member states its own.
 *
 * <p>A closed connection does not end a lease, because a proxy can close it while the process still reads. Nor does a demotion,
 * because a slow or distant member reads until it learns of it.
 */
public final class Leases {
    private static final long NEVER = Long.MIN_VALUE / 2;
    /** How soon a request is repeated while reads wait for it. */
    private static final long RETRY_NANOS = 16_000_000;

    private final Context context;
    private final LeaseLength length;
    private List<Integer> voterIds;
    private Other[] others = {};
    private boolean started;
    private long startedAt;
    private long advancedAt;
    private boolean clockRanBack;
    private ViewRecord decided;
    /** Every view from this one to {@link #decided} has the same voters. */
    private long votersSince;
    private boolean hasVote;
    /** The successor of {@link #decided} that this voter has accepted last, or null. */
    private ViewRecord accepted;
    /** One that it will accept as soon as the leases have ended, or null. */
    private ViewRecord held;
    /** Time as it passed here for certain: a clock that leaps, or a process that slept, counts for one long tick. */
    private final RunningClock passed = new RunningClock(0);
    private long sentAt = NEVER;
    private long renewAt = NEVER;
    private long lastAsked;
    private long ignoredUpTo;
    private long readsUntil = NEVER;
    /** The request whose round trip is being measured; 0: none. */
    private long timedRequest;
    private long timedSince;

    /** Another voter. */
    private static final class Other {
        final int serverId;
        MemberId member;
        /** The newest of its requests that this voter has granted. */
        long answered;
        /** Until when, by {@link #passed}, it may read by a grant of this voter or an earlier incarnation of it. */
        long boundUntil;
        /** What it granted last, by the own clock. */
        long granted;

        Other(int serverId) {
            this.serverId = serverId;
        }
    }

    Leases(Context context) {
        this.context = context;
        length = new LeaseLength(context);
        followElectorate();
    }

    /**
     * The voters may have changed. A majority of the new ones need not include any that granted a running lease, so each of them
     * assumes that it has granted one, as after a restart.
     */
    void followElectorate() {
        if (context.electorate.countedIds().equals(voterIds)) {
            return;
        }
        voterIds = context.electorate.countedIds();
        others = voterIds.stream().filter(serverId -> serverId != context.self.serverId()).map(serverId -> {
            Other known = of(serverId);
            return known == null ? new Other(serverId) : known;
        }).toArray(Other[]::new);
        for (Other other : others) {
            other.boundUntil = Math.max(other.boundUntil, passed.now() + withMargin(LeaseLength.NANOS_MAX));
        }
    }

    /** By default, chrony slews a clock by up to a twelfth, so two rates can differ by 18.2 %. */
    private static long withMargin(long nanos) {
        return nanos + nanos / 4;
    }

    private Other of(int serverId) {
        for (Other other : others) {
            if (other.serverId == serverId) {
                return other;
            }
        }
        return null;
    }

    /**
     * The state of this process's vote has changed.
     *
     * @param newest the newest view known to be decided; null without one
     * @param mayVote whether this process has a vote on its successor
     * @param acceptedNext the successor that it has accepted last, or null
     * @param heldNext the successor that it will accept when the leases have ended, or null
     */
    public void followVote(ViewRecord newest, boolean mayVote, ViewRecord acceptedNext, ViewRecord heldNext) {
        if (newest != null && (decided == null || newest.viewId() > decided.viewId() + 1 || !hasSameVoters(newest))) {
            votersSince = newest.viewId();
        }
        decided = newest;
        hasVote = mayVote && newest != null;
        accepted = acceptedNext;
        held = heldNext;
    }

    /** The clock reads {@code nowNanos}, which is before {@link Context#now} if it has run back. */
    public void advance(long nowNanos) {
        if (!started) {
            started = true;
            startedAt = context.now - 1;
            advancedAt = startedAt;
        }
        clockRanBack = nowNanos < context.now;
        if (clockRanBack) {
            forget(); // what was asked from here on until it has caught up says nothing
        }
        passed.advance(time(), context.options.failureTimeoutNanos() / 4);
        advancedAt = context.now;
    }

    /** Sends the requests that no read triggers. {@code isIdle}: nobody has written for a while. */
    public void tick(boolean isIdle) {
        long heartbeatNanos = context.schedule.idleHeartbeatNanos();
        if (length.isFar() && !isIdle) {
            renewIfDue();
            context.schedule.tickBy(Math.max(renewAt, context.now + RETRY_NANOS));
        } else if (context.now - sentAt >= heartbeatNanos / 2) {
            ask(length.isFar() ? Math.min(heartbeatNanos + length.nanosIn(decided), length.longestNanos()) : 1);
        }
    }

    /** A read needs a lease. */
    public void countRead() {
        length.countRead();
    }

    /** Whether a read at this time would ask for a lease. */
    public boolean isRenewalDue(long nowNanos) {
        return others.length > 0 && (nowNanos >= renewAt || nowNanos >= readsUntil && nowNanos - sentAt >= RETRY_NANOS);
    }

    /** A read needs a lease now, so others probably will soon. */
    public void renewIfDue() {
        if (!isRenewalDue(context.now)) {
            return;
        }
        sentAt = context.now;
        renewAt = context.now + RETRY_NANOS;
        length.beforeRenewal();
        ask(length.nanosIn(decided));
        if (!mayRead(context.now)) {
            context.schedule.tickBy(context.now + RETRY_NANOS); // the waiting reads then ask again
        }
    }

    /** The end of the requested lease never moves back, so each request covers all earlier ones. */
    private void ask(long nanos) {
        if (!mayAsk()) {
            return;
        }
        if (timedRequest == 0 && time() + nanos > lastAsked) {
            timedRequest = time() + nanos;
            timedSince = context.now;
        }
        lastAsked = Math.max(lastAsked, time() + nanos);
        Invariants.check(lastAsked - time() <= LeaseLength.NANOS_MAX, "a lease lasts %s ns, but a restarted voter waits only for %s ns",
                lastAsked - time(), LeaseLength.NANOS_MAX);
        sentAt = context.now;
        renewAt = startedAt + lastAsked - length.reserveNanos(length.nanosIn(decided));
        Message request = new Message.Lease(lastAsked, 0, 0, remainingNanos());
        for (Other other : others) {
            context.out.send(other.serverId, request);
            context.lagMeter.pingAlong(other.serverId, decided);
        }
    }

    private boolean mayAsk() {
        return !clockRanBack && mayGrant(context.self);
    }

    private boolean mayGrant(MemberId member) {
        return hasVote && decided.rankOf(member) >= 0 && keepsLease(accepted, member) && keepsLease(held, member);
    }

    private boolean keepsLease(ViewRecord next, MemberId member) {
        return next == null || next.rankOf(member) >= 0 && hasSameVoters(next);
    }

    private boolean hasSameVoters(ViewRecord view) {
        return view.voters().equals(decided.voters()) && view.majority() == decided.majority();
    }

    /** Whether the last view that this member has said it knows, or else the first, has today's voters. */
    private boolean knowsVoters(Other other) {
        Message.Status status = context.peers.of(other.serverId).status;
        return votersSince <= Math.max(1, status == null ? 0 : status.decidedViewId());
    }

    private long time() {
        return context.now - startedAt;
    }

    private long remainingNanos() {
        return Math.max(1, lastAsked - time());
    }

    /** The clock must have been advanced to the message's arrival, or a grant would end too early. */
    public void onLease(MemberId from, Message.Lease lease) {
        Other other = of(from.serverId());
        if (other == null) {
            return;
        }
        if (!from.equals(other.member)) {
            other.member = from;
            other.granted = 0;
            other.answered = 0;
        }
        // Another process on that server says nothing about the member's lease. Nor does an outdated member, because the old voters
        // may have granted it a later one.
        if (decided != null && decided.rankOf(from) >= 0 && knowsVoters(other)) {
            if (lease.asked() > 0) {
                onRequest(other, lease);
            } else if (lease.granted() == 0) {
                other.boundUntil = NEVER;
            }
        }
        boolean forThis = lease.granted() > ignoredUpTo && lease.grantedTo() == context.self.incarnation();
        if (forThis && decided != null && decided.listsDisk(from.serverId(), from.diskId())) {
            other.granted = Math.max(other.granted, lease.granted());
            renew(other.granted);
        }
    }

    private void onRequest(Other other, Message.Lease lease) {
        // The holder's stated duration counts, because this voter's own timeouts may be shorter.
        long until = passed.now() + withMargin(lease.nanos());
        boolean isRepeatedWithGrant = lease.granted() > 0 && lease.asked() <= other.answered;
        if (isRepeatedWithGrant || clockRanBack || !mayGrant(other.member)) {
            other.boundUntil = Math.min(other.boundUntil, until);
            return;
        }
        Invariants.check(accepted == null || accepted.rankOf(other.member) >= 0,
                "server %s gets a lease, but the accepted view %s leaves it out", other.serverId, decided.viewId() + 1);
        other.boundUntil = until;
        other.answered = lease.asked();
        boolean repeats = lastAsked > ignoredUpTo;
        context.out.send(other.serverId, new Message.Lease(repeats ? lastAsked : 0, lease.asked(), other.member.incarnation(),
                repeats ? remainingNanos() : 0));
    }

    /** Extends the lease as far as a majority has granted it, which is {@code newest} at most. */
    private void renew(long newest) {
        if (startedAt + newest <= readsUntil) {
            return;
        }
        for (Other candidate : others) {
            int grants = 1;
            for (Other other : others) {
                grants += other.granted >= candidate.granted ? 1 : 0;
            }
            if (candidate.granted > 0 && grants >= context.electorate.majority()) {
                readsUntil = Math.max(readsUntil, startedAt + candidate.granted);
            }
        }
        if (timedRequest != 0 && readsUntil >= startedAt + timedRequest) {
            timedRequest = 0;
            length.addRoundTrip(context.now - timedSince);
        }
    }

    /** Whether reads may be answered at this time, by the clock of {@code EnsembleMember.tick}. */
    public boolean mayRead(long nowNanos) {
        return others.length == 0 || nowNanos < readsUntil && nowNanos >= advancedAt;
    }

    /** How long before {@code nowNanos} this process was last certain to be a member; 0 under a lease. */
    public long uncertainNanos(long nowNanos) {
        return mayRead(nowNanos) ? 0 : nowNanos - (nowNanos < advancedAt ? NEVER : readsUntil);
    }

    /** A view is proposed that leaves this member out: it reads no more, unless it is granted another lease, and says so. */
    public void giveBack() {
        forget();
        for (Other other : others) {
            context.out.send(other.serverId, new Message.Lease(0, 0, 0));
        }
    }

    private void forget() {
        ignoredUpTo = lastAsked;
        readsUntil = NEVER;
        timedRequest = 0;
        for (Other other : others) {
            other.granted = 0;
        }
    }

    /** Whether a member of {@code previous} that {@code next} leaves out may read still, by a lease of this voter. */
    public boolean bind(ViewRecord previous, ViewRecord next) {
        if (previous == null) {
            return false;
        }
        for (MemberId member : previous.members()) {
            if (next.memberOf(member) == null && isBoundTo(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean isBoundTo(MemberId member) {
        Other other = of(member.serverId());
        Peers.Peer peer = context.peers.of(member.serverId());
        boolean replaced = peer != null && peer.member != null && !peer.member.equals(member)
            && peer.member.diskId().equals(member.diskId());
        if (other == null || replaced) {
            return false; // this process itself, or one that is dead
        }
        if (passed.now() < other.boundUntil) {
            context.schedule.tickBy(context.now + other.boundUntil - passed.now());
        }
        return passed.now() < other.boundUntil;
    }
}
