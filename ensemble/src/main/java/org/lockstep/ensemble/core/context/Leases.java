package org.lockstep.ensemble.core.context;

import java.util.Arrays;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Who may answer reads: only a member that certainly is in the view still, since whoever was voted out without knowing it would
 * answer from the past.
 *
 * <p>Each heartbeat a member asks the voters for a lease, with the time of its own clock; a voter grants it with its next
 * heartbeat, as long as it has not promised to elect another view. The member is a voter, too: it asks for no more once it has
 * promised. With a majority, itself included, it may read until {@link #holdNanos} after the time at which it asked. A voter
 * accepts a view that leaves out a member to whom it has granted a lease only {@link #grantNanos} after the grant, which is
 * later. The majority that a view needs has a voter in common with the one that granted, so no view without the member is
 * decided, and answers anything, while the member may read. The clocks need not agree, only go equally fast, but for an
 * eighth.
 *
 * <p>That costs a fail-over nothing. Who is voted out for his silence was granted nothing for the whole failure timeout, which is
 * longer; a process that is known to be dead reads nothing; and a member that hears that it is to be left out gives its leases
 * back.
 * What a voter granted in an earlier incarnation it does not know, so in the first moments of the next it leaves nobody out who may
 * live.
 */
public final class Leases {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Context context;
    private Other[] others = {};
    private boolean started;
    private long startedAt;
    private long lastTick;
    private ViewRecord decided;
    private boolean mayGrant;
    /** Time as it passed here for certain: a clock that leaps, or a process that slept, counts for one long tick. */
    private long passed;
    private long sentAt = NEVER;
    private long ignoredUpTo;
    private long readsUntil = NEVER;

    /** Another voter. */
    private static final class Other {
        final int serverId;
        MemberId member;
        /** What it asked last, not answered yet; 0: nothing. */
        long asked;
        /** When it was granted a lease last, by {@link #passed}; an earlier incarnation may have done so at its end. */
        long grantedAt;
        /** What it granted last, by the own clock. */
        long granted;
        boolean gone;

        Other(int serverId) {
            this.serverId = serverId;
        }
    }

    Leases(Context context) {
        this.context = context;
        followElectorate();
    }

    /** Voters have come or gone. A new one was granted nothing: no view had it before. */
    void followElectorate() {
        others = context.electorate.voterIds().stream().filter(serverId -> serverId != context.self.serverId()).map(serverId -> {
            Other known = of(serverId);
            return known == null ? new Other(serverId) : known;
        }).toArray(Other[]::new);
    }

    /** How long a member may read after it has asked. */
    static long holdNanos(EnsembleOptions options) {
        return options.failureTimeoutNanos() * 8 / 10;
    }

    /** How long a voter that has granted a lease leaves nobody out. */
    static long grantNanos(EnsembleOptions options) {
        return options.failureTimeoutNanos() * 9 / 10;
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
     * Time has passed.
     *
     * @param newest the newest view known to be decided; null without one
     * @param unpromised this process has a vote on its successor, and has not promised it to anybody
     */
    public void tick(ViewRecord newest, boolean unpromised) {
        if (!started) {
            started = true;
            startedAt = context.now - 1;
            lastTick = startedAt;
        }
        if (context.now == lastTick) {
            forget(); // the clock ran back: what was asked from here on until it has caught up says nothing
        }
        passed += Math.min(context.now - lastTick, context.options.failureTimeoutNanos() / 4);
        lastTick = context.now;
        decided = newest;
        mayGrant = unpromised && newest != null;
        if (!isMember() && context.now - sentAt >= context.options.heartbeatNanos()) {
            beat();
        }
    }

    private boolean isMember() {
        return decided != null && decided.rankOf(context.self) >= 0;
    }

    /** Asks and grants. A live member does so with its heartbeat. */
    public void beat() {
        sentAt = context.now;
        boolean asks = isMember() && mayGrant;
        for (Other other : others) {
            boolean grants = mayGrant && other.asked > 0 && decided.rankOf(other.member) >= 0;
            if (grants) {
                other.grantedAt = passed;
            }
            if (asks || grants) {
                context.out.send(other.serverId, new Message.Lease(asks ? time() : 0, grants ? other.asked : 0,
                        grants ? other.member.incarnation() : 0));
            }
            other.asked = 0;
        }
    }

    private long time() {
        return context.now - startedAt;
    }

    public void onLease(MemberId from, Message.Lease lease) {
        Other other = of(from.serverId());
        if (other == null) {
            return;
        }
        if (!from.equals(other.member)) {
            // Whoever comes after one that was heard here began after this process.
            other.grantedAt = other.member == null ? other.grantedAt : NEVER;
            other.member = from;
            other.granted = 0;
            other.gone = false;
        }
        other.asked = lease.asked();
        if (lease.asked() == 0) {
            other.grantedAt = NEVER;
        }
        boolean forThis = lease.granted() > ignoredUpTo && lease.grantedTo() == context.self.incarnation();
        if (forThis && decided != null && decided.listsDisk(from.serverId(), from.diskId())) {
            other.granted = Math.max(other.granted, lease.granted());
            renew(decided.majority() - 1);
        }
    }

    /** {@code needed}: how many others make a majority. */
    private void renew(int needed) {
        long[] granted = Arrays.stream(others).mapToLong(other -> other.granted).sorted().toArray();
        long asked = needed > granted.length || needed == 0 ? 0 : granted[granted.length - needed];
        if (asked > 0) {
            readsUntil = startedAt + asked + holdNanos(context.options);
        }
    }

    /** Whether reads may be answered at this time, by the clock of {@code EnsembleMember.tick}. */
    boolean mayRead(long nowNanos) {
        return others.length == 0 || nowNanos < readsUntil && nowNanos >= lastTick;
    }

    /** A view is proposed that leaves this member out: it reads no more, unless it is granted another lease, and says so. */
    public void giveBack() {
        forget();
        for (Other other : others) {
            context.out.send(other.serverId, new Message.Lease(0, 0, 0));
        }
    }

    private void forget() {
        ignoredUpTo = time();
        readsUntil = NEVER;
        for (Other other : others) {
            other.granted = 0;
        }
    }

    /** This process is known to be dead. */
    public void gone(MemberId member) {
        Other other = of(member.serverId());
        if (other != null && (other.member == null || other.member.equals(member))) {
            other.member = member;
            other.gone = true;
        }
    }

    /** Whether a member of {@code previous} that {@code next} leaves out may read still, by a lease of this voter. */
    boolean bind(ViewRecord previous, ViewRecord next) {
        if (previous == null) {
            return false;
        }
        for (MemberId member : previous.members()) {
            if (next.memberOn(member.serverId()) == null && isBoundTo(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean isBoundTo(MemberId member) {
        Other other = of(member.serverId());
        Peers.Peer peer = context.peers.of(member.serverId());
        boolean replaced = peer != null && peer.member != null && !peer.member.equals(member);
        if (other == null || replaced || other.gone && other.member.equals(member)) {
            return false; // this process itself, or one that is dead
        }
        return passed - other.grantedAt < grantNanos(context.options);
    }
}
