package org.lockstep.ensemble.core.election;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.health.HealthRules;
import org.lockstep.ensemble.core.health.Observation;
import org.lockstep.ensemble.core.health.Verdict;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.time.StallTimer;

/** Fills this member's {@link Observation} of each voter, in one view. */
@NullMarked
public final class HealthMonitor {
    private final Context context;
    private final ActiveView view;
    private final Member[] members;
    private final Map<Integer, Observation> outsiders = new TreeMap<>();
    private final NextSlot nextSlot;
    private final BrokenLinks links;
    private final long runningSince;
    private long cutOffAt = Peers.NEVER;
    private long barrier = Order.NONE;

    private static final class Member {
        final Observation observation = new Observation();
        final StallTimer heartbeat;
        final StallTimer cutLink;
        final StallTimer applying;
        final StallTimer syncing;
        long applyTarget = Order.NONE;
        boolean hasExited;

        Member(Context context) {
            observation.isMember = true;
            heartbeat = new StallTimer(context.running::now).restart();
            cutLink = new StallTimer(context.running::now).restart();
            applying = new StallTimer(context.running::now).restart();
            syncing = new StallTimer(context.running::now).restart();
        }
    }

    HealthMonitor(Context context, ActiveView view) {
        this.context = context;
        this.view = view;
        members = Stream.generate(() -> new Member(context))
                .limit(view.record().members().size())
                .toArray(Member[]::new);
        nextSlot = new NextSlot(context, view);
        links = new BrokenLinks(view, context.options.failureTimeoutNanos(), this::heartbeatSilenceNanos);
        runningSince = context.running.now();
    }

    /** The member with this rank. This member is observed only for lag. */
    Observation member(int rank) {
        return members[rank].observation;
    }

    /** The voters outside the view that are heard, by server id. Empty while lag is not observed. */
    Map<Integer, Observation> outsiders() {
        return outsiders;
    }

    Verdict judge(Observation voter) {
        // A view change would begin by waiting for the fsync in flight anyway.
        long silenceLimitNanos = Math.max(context.options.failureTimeoutNanos(), context.diskPace.currentNanos());
        return HealthRules.judge(voter, silenceLimitNanos, context.diskPace.slowTimeoutNanos());
    }

    /** For how long that member has sent no heartbeat; 0 for this one. */
    public long heartbeatSilenceNanos(int rank) {
        return rank == view.me() ? 0 : members[rank].heartbeat.nanos();
    }

    /** Whether a slot is waiting, and that member has not fsynced it. */
    public boolean lacksFsync(int rank) {
        return nextSlot.lacksFsync(rank);
    }

    void exited(int rank) {
        members[rank].hasExited = true;
    }

    /** Whether that member's process was seen to exit. */
    boolean hasExited(int rank) {
        return members[rank].hasExited;
    }

    /** A client waits until every member has fsynced {@code order}. */
    void barrier(long order) {
        barrier = order;
    }

    void tick() {
        context.diskPace.waiting(view.fsyncWaitNanos());
        nextSlot.tick();
        watchHeartbeats();
        // In a blip, links fall silent and return one by one. That is no reason to blame the first or the last.
        if (!context.peers.hasHeardMajorityWithin(context.options.failureTimeoutNanos() / 2)) {
            cutOffAt = context.running.now();
        }
        long connectedNanos = context.diskPace.isViewChangeCostly() ? context.running.now() - cutOffAt : Long.MAX_VALUE;
        for (int rank = 0; rank < members.length; rank++) {
            if (rank != view.me()) {
                Observation seen = member(rank);
                seen.hasExited = hasExited(rank) || isReplaced(rank);
                seen.heartbeatSilenceNanos = Math.min(heartbeatSilenceNanos(rank), connectedNanos);
                seen.cutLinkNanos = Math.min(cutLinkNanos(rank), connectedNanos);
                seen.winsOwnLink = links.winsAgainstThis(rank);
                seen.holdsSlotNanos = nextSlot.heldUpNanos(rank);
                seen.fsyncStallNanos = fsyncStallNanos(rank);
                seen.applyStallNanos = applyStallNanos(rank);
            }
        }
        observeLag();
    }

    /**
     * A member has no heartbeat until it has installed the view. Any message counts instead, for as long as a disk may
     * hold up a slot.
     */
    private void watchHeartbeats() {
        boolean mayBeInstalling = context.running.now() - runningSince <= context.diskPace.slowTimeoutNanos();
        long silent = 0;
        for (int rank = 0; rank < members.length; rank++) {
            if (rank != view.me()) {
                StallTimer heartbeat = members[rank].heartbeat;
                heartbeat.watch(view.table().heartbeat(rank));
                Peers.Peer peer = context.peers.of(view.serverId(rank));
                if (peer != null && mayBeInstalling && !view.table().hasStarted(rank)) {
                    heartbeat.limitTo(context.running.now() - peer.heardAt);
                }
                silent |= heartbeat.nanos() > context.options.failureTimeoutNanos() ? 1L << rank : 0;
            }
        }
        view.noteSilent(silent);
    }

    private long cutLinkNanos(int rank) {
        if (view.table().hears(rank, view.me())) {
            members[rank].cutLink.restart();
        }
        return members[rank].cutLink.nanos();
    }

    private boolean isReplaced(int rank) {
        MemberId member = view.record().members().get(rank);
        Peers.Peer peer = context.peers.of(member.serverId());
        return peer != null && peer.member != null && !peer.member.equals(member) && peer.heardAt > runningSince;
    }

    /** Under {@code durable} no write waits for a disk while enough others fsync, but its backlog fills the memory. */
    private long fsyncStallNanos(int rank) {
        long due = view.policy().isLazy() ? barrier : view.sequencer().delivered();
        long mark = view.table().flushedMarks()[rank];
        return members[rank].syncing.watch(mark, mark < due);
    }

    private long applyStallNanos(int rank) {
        Member member = members[rank];
        if (view.table().applied(rank) >= member.applyTarget) {
            member.applyTarget = view.sequencer().delivered();
            member.applying.restart();
        }
        return member.applying.nanos();
    }

    /** Without a majority nobody can be moved to standby, so delays are nobody's fault. */
    private void observeLag() {
        outsiders.clear();
        if (!context.lagMeter.isEnabledIn(view.record()) || !context.peers.hearsMajority()) {
            for (Member member : members) {
                member.observation.baseline = null;
            }
            return;
        }
        nextSlot.measureLag();
        for (int rank = 0; rank < members.length; rank++) {
            context.lagMeter.observe(view.serverId(rank), view.record(), member(rank));
            nextSlot.observeLag(rank, member(rank));
        }
        for (int serverId : context.electorate.voterIds()) {
            if (view.record().memberOn(serverId) == null && context.peers.hears(serverId)) {
                Observation outsider = new Observation();
                context.lagMeter.observe(serverId, view.record(), outsider);
                outsider.hasRelapsed = context.penalties.keepsOut(serverId, view.record());
                outsiders.put(serverId, outsider);
            }
        }
    }
}
