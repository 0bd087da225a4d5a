package org.lockstep.ensemble.core.member;

import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.election.HealthMonitor;
import org.lockstep.ensemble.core.election.Succession;
import org.lockstep.ensemble.core.election.Suspicion;
import org.lockstep.ensemble.core.health.Verdict;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.steady.Feeder;

/** A live member of one view, also while it is cut off or installs the next. */
@NullMarked
final class InView implements RoleHandler {
    /** After this many failure timeouts without a write, a slow joiner probably delays nobody. */
    private static final int IDLE_TIMEOUTS = 10;

    private final Context context;
    private final Lifecycle lifecycle;
    private final ActiveView view;
    private final Feeder feeder;
    private final Suspicion suspicion;
    private final Succession succession;
    private long beatAt;
    private long flushedAt;
    private long delivered = Order.NONE;
    private long deliveredAt;

    /** @param before this member in the previous view, if it was in it */
    InView(Context context, Lifecycle lifecycle, ActiveView view, Feeder feeder, @Nullable InView before) {
        this.context = context;
        this.lifecycle = lifecycle;
        this.view = view;
        this.feeder = feeder;
        suspicion = new Suspicion(context, view);
        succession = new Succession(context, view, suspicion, before == null ? null : before.succession);
        beatAt = before == null ? Long.MIN_VALUE / 2 : before.beatAt;
        flushedAt = before == null ? 0 : before.flushedAt;
        deliveredAt = context.now;
    }

    HealthMonitor monitor() {
        return suspicion.monitor();
    }

    Feeder feeder() {
        return feeder;
    }

    @Override
    public void tick(boolean diskIsStuck) {
        if (diskIsStuck) { // rule D5
            lifecycle.exclude("it timed out waiting for its disk");
        } else {
            context.leases.tick(context.now - deliveredAt > context.options.failureTimeoutNanos());
            doWhatIsDue();
            context.schedule.tickBy(beatAt + context.schedule.idleHeartbeatNanos());
            if (!isSettled()) {
                context.schedule.unsettle();
            }
        }
    }

    /** Whether nothing but a write, a message or a missed heartbeat can make anything due. */
    private boolean isSettled() {
        return lifecycle.role().equals(Role.MEMBER)
                && !view.isWedged()
                && view.isLinked()
                && suspicion.isCalm()
                && !succession.isWanted()
                && context.lagReports.isQuiet()
                && !context.peers.hearsVoterOutside(view.record());
    }

    /** Heartbeats, suspicions, background fsyncs, and the election of the next view. */
    private void doWhatIsDue() {
        if (context.now - beatAt >= context.options.heartbeatNanos()) {
            beatAt = context.now;
            view.onHeartbeat();
            feeder.onHeartbeat();
            greetOthers();
        }
        suspicion.tick();
        if (view.policy().isFlushDue(context.now - flushedAt, context.options.flushIntervalNanos())) {
            flushedAt = context.now;
            view.requestFlush(view.sequencer().delivered());
        }
        lifecycle.checkMajority();
        if (lifecycle.mayCoordinate() && succession.isDue()) {
            lifecycle.coordinate(suspicion, () -> false);
        }
    }

    /** Rows go only to members. The other servers must know of the view too, or two views could run side by side. */
    void greetOthers() {
        Message.Status greeting = lifecycle.greeting();
        for (int serverId : context.peers.serverIds()) {
            if (view.record().memberOn(serverId) == null) {
                context.out.send(serverId, greeting);
            }
        }
    }

    @Override
    public void onData(MemberId from, Message.Data data) {
        int rank = view.record().rankOf(from);
        if (rank >= 0 && isThisView(data.slot().position().viewId())) {
            view.onData(rank, data);
        }
    }

    @Override
    public boolean onRow(MemberId from, Row row) {
        int rank = view.record().rankOf(from);
        if (rank < 0 || !isThisView(row.viewId())) {
            return false;
        }
        view.onRow(rank, row);
        beatAlong();
        return true;
    }

    @Override
    public void onResume(MemberId from, Message.Resume resume) {
        int rank = view.record().rankOf(from);
        if (rank >= 0 && isThisView(resume.viewId())) {
            view.onResume(rank, resume);
        }
    }

    @Override
    public void onStatus(MemberId from, Message.Status status) {
        if (status.liveViewId() == 0) {
            sendCommitLimit(from.serverId());
        }
    }

    @Override
    public void onLagReport() {
        doWhatIsDue(); // a demotion does not wait for the next tick
    }

    @Override
    public void onToFeeder(MemberId from, Message.ToFeeder message) {
        feeder.onMessage(from, message);
    }

    /**
     * A voter's admission stops writes for three of its commits, which matters only while there are any. Without a
     * lag timeout, only a disk that would miss the coordinator's deadline is kept out.
     */
    private void sendCommitLimit(int serverId) {
        if (context.electorate.isToVote(serverId)) {
            long timeoutNanos = context.options.failureTimeoutNanos();
            boolean isIdle = context.now - deliveredAt > IDLE_TIMEOUTS * timeoutNanos;
            long nanos = isIdle || !context.lagMeter.isEnabledIn(view.record())
                    ? context.diskPace.viewChangeNanos() + timeoutNanos
                    : Math.max(context.diskPace.viewChangeNanos(), context.diskPace.toleratedCommitNanos());
            context.out.send(serverId, new Message.CommitLimit(nanos));
        }
    }

    /** Idle members send their heartbeats together, because a second message in one wake-up costs little. */
    private void beatAlong() {
        if (context.now - beatAt
                >= Math.max(context.options.heartbeatNanos(), context.schedule.idleHeartbeatNanos() / 2)) {
            context.schedule.tickBy(context.now);
        }
    }

    private boolean isThisView(long viewId) {
        return view.record().viewId() == viewId;
    }

    @Override
    public void handle(Input.OfMember input) {
        switch (input) {
            case Input.PayRows _ -> view.payRows();
            case Input.Barrier(long viewId, long upTo) -> {
                if (isThisView(viewId)) {
                    suspicion.barrier(upTo);
                    view.requestFlush(upTo);
                }
            }
            case Input.RequestFlush(long viewId, long upTo) -> {
                if (isThisView(viewId)) {
                    view.requestFlush(upTo);
                }
            }
            case Input.LogRead read -> feeder.onRead(read.followerId(), read.stream(), read.range());
            case Input.PlanViewChange _ -> succession.plan();
        }
    }

    @Override
    public void onConnection(int serverId, boolean up) {
        MemberId member = view.record().memberOn(serverId);
        if (member != null) {
            view.onConnection(view.record().rankOf(member), up);
        }
    }

    @Override
    public void onProcessGone(MemberId process) {
        if (view.record().rankOf(process) >= 0) {
            suspicion.gone(view.record().rankOf(process));
            doWhatIsDue();
        }
    }

    @Override
    public void secured(Position position) {
        if (isThisView(position.viewId())) {
            view.onSecured(position.rank(), position.index());
        }
    }

    @Override
    public void onFlushed(Position position) {
        if (isThisView(position.viewId())) {
            view.onFlushed(position.rank(), position.index());
        }
    }

    @Override
    public void onFlushed(Effect.Flush flush) {
        if (isThisView(flush.viewId())) {
            view.onFlushed(flush.upTo());
        }
    }

    @Override
    public boolean mayTakeMore() {
        return view.mayTakeMore();
    }

    @Override
    public void submit(byte[] payload) {
        view.submit(payload);
    }

    @Override
    public void endTurn() {
        view.publish();
        feeder.endTurn();
        context.schedule.setWaiting(view.sequencer().firstPendingOrder() != Order.NONE);
        if (delivered != view.sequencer().delivered()) {
            delivered = view.sequencer().delivered();
            deliveredAt = context.now;
            context.schedule.tickBy(context.now + context.options.heartbeatNanos());
        }
        if (view.lacksFlush()) {
            context.schedule.tickBy(flushedAt + context.options.flushIntervalNanos());
        }
    }

    @Override
    public void ownAttemptFailed() {
        succession.failed();
    }

    @Override
    public void rivalIsActive() {
        succession.activity();
    }

    @Override
    public boolean leave() {
        doWhatIsDue();
        return context.lagReports.of(context.self.serverId(), context.self.serverId()) == StandbyReason.STOPPING;
    }

    @Override
    public Verdict verdictOn(MemberId member) {
        int rank = view.record().rankOf(member);
        return rank < 0 ? Verdict.HEALTHY : suspicion.verdictOn(rank);
    }

    @Override
    public @Nullable Position neededByFollowers() {
        return feeder.needed();
    }

    @Override
    public Standing standing(Standing.Contacts contacts) {
        IntStream suspected = IntStream.range(0, view.record().members().size()).filter(suspicion::isSuspected);
        return new Standing(
                suspected.map(view::serverId).sorted().boxed().toList(),
                context.peers.learners().stream().map(MemberId::serverId).toList(),
                context.peers.servingObservers(),
                Peers.NOBODY,
                context.lagReports.standbys(false),
                context.peers.spares().stream()
                        .map(spare -> context.lagReports.of(spare.serverId(), spare.serverId()))
                        .anyMatch(StandbyReason::allowsSpare),
                contacts);
    }
}
