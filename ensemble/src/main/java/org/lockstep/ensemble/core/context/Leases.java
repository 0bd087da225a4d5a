package org.lockstep.ensemble.core.context;

import java.util.Arrays;
import java.util.List;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Who may answer reads: only a member that certainly is in the view still, since whoever was voted out without knowing it would
 * answer from the past.
 *
 * <p>A member regularly asks the voters for a lease and states how long it will rely on it. A voter grants it as long as it has
 * not promised to elect another view. The member is a voter, too: it asks for no more once it has promised. With a majority,
 * itself included, it may read until the lease ends. A voter accepts a view that leaves out a member only when the stated time,
 * plus an eighth, has passed since its last grant. The majority that a view needs has a voter in common with the one that
 * granted, so no view without the member is decided while the member may read. Clocks need not agree, but their rates must
 * differ by less than an eighth.
 *
 * <p>A voter skips the wait in two cases only: the member has returned its lease, or another process has taken over its data
 * directory, which is locked while the first one lives. Leases are therefore short, because a fail-over waits for one. They grow
 * when grants arrive late. A restarted voter does not know what it granted before, and assumes the longest possible lease until
 * the member states its own.
 *
 * <p>A closed connection does not end a lease, because a proxy can close it while the process still reads. Nor does a demotion,
 * because a slow or distant member reads until it learns of it.
 */
public final class Leases {
    private static final long NEVER = Long.MIN_VALUE / 2;
    /** No setting may raise this: a restarted voter relies on it, whatever the settings were before. */
    private static final long HOLD_NANOS_MAX = 800_000_000;
    private static final int REQUESTS_PER_LEASE = 4;
    /** The shortest lease where members move to standby: a paused member cannot return its lease, so its demotion waits for it. */
    private static final long SHORT_HOLD_NANOS = 80_000_000;

    private final Context context;
    private List<Integer> voterIds;
    private Other[] others = {};
    private boolean started;
    private long startedAt;
    private long lastTick;
    private ViewRecord decided;
    private boolean mayGrant;
    /** The last view in whose election this process has promised. Only for checking {@link #mayGrant}. */
    private long promisedViewId;
    /** Time as it passed here for certain: a clock that leaps, or a process that slept, counts for one long tick. */
    private long passed;
    private long sentAt = NEVER;
    private long holdNanos;
    private long lastAsked;
    private long ignoredUpTo;
    private long readsUntil = NEVER;

    /** Another voter. */
    private static final class Other {
        final int serverId;
        MemberId member;
        /** What it asked last, not answered yet; 0: nothing. */
        long asked;
        /** How long it relies on what it asked for last. */
        long askedNanos;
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
        holdNanos = holdNanosMin(context.options);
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
            other.boundUntil = Math.max(other.boundUntil, passed + withMargin(unstatedNanos()));
        }
    }

    /** How long a member may read after it has asked, as long as grants arrive promptly. */
    static long holdNanosMin(EnsembleOptions options) {
        long nanos = Math.max(options.failureTimeoutNanos() / 4, REQUESTS_PER_LEASE * options.heartbeatNanos());
        return Math.min(nanos, holdNanosMax(options));
    }

    /** Voters that speak protocol version 2 wait for 0.9 failure timeouts, whatever is stated. */
    static long holdNanosMax(EnsembleOptions options) {
        return Math.min(HOLD_NANOS_MAX, options.failureTimeoutNanos() * 8 / 10);
    }

    /** The longest that a member may rely on a lease whose duration is not known here. */
    private long unstatedNanos() {
        return Math.max(HOLD_NANOS_MAX, context.options.failureTimeoutNanos() * 8 / 10);
    }

    private static long withMargin(long nanos) {
        return nanos + nanos / 8;
    }

    private long shortestNanos() {
        long nanos = holdNanosMin(context.options);
        return context.lagMeter.isEnabledIn(decided)
                ? Math.min(nanos, Math.max(SHORT_HOLD_NANOS, context.options.lag().timeoutNanos())) : nanos;
    }

    private long intervalNanos() {
        long nanos = Math.min(context.options.heartbeatNanos(), HOLD_NANOS_MAX / (2 * REQUESTS_PER_LEASE));
        return context.lagMeter.isEnabledIn(decided) ? Math.min(nanos, SHORT_HOLD_NANOS / (REQUESTS_PER_LEASE + 1)) : nanos;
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
        boolean frozen = context.now == lastTick;
        if (frozen) {
            forget(); // the clock ran back: what was asked from here on until it has caught up says nothing
        }
        passed += Math.min(context.now - lastTick, context.options.failureTimeoutNanos() / 4);
        lastTick = context.now;
        decided = newest;
        mayGrant = unpromised && newest != null;
        if (!frozen && context.now - sentAt >= intervalNanos()) {
            beat();
        }
    }

    /** This voter has promised in the election of that view, so it must grant no more leases in the view before. */
    public void promised(long viewId) {
        promisedViewId = viewId;
    }

    private boolean isMember() {
        return decided != null && decided.rankOf(context.self) >= 0;
    }

    /** Asks and grants. The end of the requested lease never moves back, so each request covers all earlier ones. */
    private void beat() {
        sentAt = context.now;
        boolean asks = isMember() && mayGrant;
        lastAsked = asks ? Math.max(lastAsked, time() + holdNanos) : lastAsked;
        long viewId = mayGrant ? decided.viewId() : promisedViewId;
        Invariants.check(viewId >= promisedViewId, "leases of view %s are renewed after a promise for view %s", viewId, promisedViewId);
        Invariants.check(lastAsked - time() <= HOLD_NANOS_MAX, "a lease lasts %s ns, but a restarted voter waits only for %s ns",
                lastAsked - time(), HOLD_NANOS_MAX);
        for (Other other : others) {
            boolean grants = mayGrant && other.asked > 0 && decided.rankOf(other.member) >= 0;
            if (other.asked > 0) {
                long until = passed + withMargin(other.askedNanos);
                other.boundUntil = grants ? until : Math.min(other.boundUntil, until);
            }
            if (asks || grants) {
                context.out.send(other.serverId, new Message.Lease(asks ? lastAsked : 0, grants ? other.asked : 0,
                        grants ? other.member.incarnation() : 0, asks ? lastAsked - time() : 0));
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
            other.member = from;
            other.granted = 0;
        }
        other.asked = 0;
        if (decided != null && decided.rankOf(from) >= 0) { // another process on that server says nothing about the member's lease
            other.asked = lease.asked();
            // The holder's stated duration counts, because this voter's own timeouts may be shorter.
            other.askedNanos = lease.nanos() == 0 ? unstatedNanos() : lease.nanos();
            other.boundUntil = lease.asked() == 0 && lease.granted() == 0 ? NEVER : other.boundUntil;
        }
        boolean forThis = lease.granted() > ignoredUpTo && lease.grantedTo() == context.self.incarnation();
        if (forThis && decided != null && decided.listsDisk(from.serverId(), from.diskId())) {
            other.granted = Math.max(other.granted, lease.granted());
            renew(context.electorate.majority() - 1);
        }
    }

    /** {@code needed}: how many others make a majority. */
    private void renew(int needed) {
        long[] granted = Arrays.stream(others).mapToLong(other -> other.granted).sorted().toArray();
        long asked = needed > granted.length || needed == 0 ? 0 : granted[granted.length - needed];
        if (asked > 0 && startedAt + asked > readsUntil) {
            readsUntil = startedAt + asked;
            boolean late = readsUntil - context.now < 2 * intervalNanos();
            holdNanos = late ? Math.min(holdNanos + holdNanos / 4, holdNanosMax(context.options))
                : Math.max(holdNanos - holdNanos / 128, shortestNanos());
        }
    }

    /** Whether reads may be answered at this time, by the clock of {@code EnsembleMember.tick}. */
    public boolean mayRead(long nowNanos) {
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
        ignoredUpTo = lastAsked;
        readsUntil = NEVER;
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
        return passed < other.boundUntil;
    }
}
