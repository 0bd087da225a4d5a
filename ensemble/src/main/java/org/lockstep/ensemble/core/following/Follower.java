package org.lockstep.ensemble.core.following;

import java.util.function.Consumer;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.time.DoublingDelay;

/**
 * A process outside every view that follows the order: it has a live member, its feeder, send it what is decided or stable, and
 * applies that. A learner does so until a view names it, an observer for ever.
 *
 * <p>Why it is safe: what comes is stable, so it is in every later base, and it continues what is here; what is applied here
 * counts for nothing. The one case in which a state is ahead of the order, a restart that forgot a tail, shows when the view
 * after does not continue the state; then the state is replaced.
 */
final class Follower {
    private enum Phase { IDLE, FOLLOWING, FETCHING }

    private final Context context;
    /** How long a feeder may take to answer. Its reads wait behind its fsyncs, so every feeder may need more than a failure timeout. */
    private DoublingDelay patience;
    private final AppliedSlots.Tracker slots;
    private Position applied;
    private Phase phase = Phase.IDLE;
    private int feederId = Peers.NOBODY;
    private long stream;
    private long fetchStream;
    private int fetchesFrom = Peers.NOBODY;
    private long heardAt;
    private long fedAt = Long.MIN_VALUE / 2;
    private long abreastAt;
    private long ackedAt;
    private int changes;
    private boolean near;
    private boolean skipped;
    private Position flushed = Position.START;
    private ViewRecord newestView;

    /** {@code applied}: where the state machine stands; {@code stream}: the last that this process has used. */
    Follower(Context context, AppliedSlots applied, long stream) {
        this.stream = stream;
        this.context = context;
        this.applied = applied.position();
        slots = new AppliedSlots.Tracker(applied);
        long timeoutNanos = context.options.failureTimeoutNanos();
        patience = new DoublingDelay(timeoutNanos, Math.max(timeoutNanos, context.options.slowTimeoutNanos()));
    }

    Position applied() {
        return applied;
    }

    AppliedSlots appliedSlots() {
        return slots.get();
    }

    /** Whether all that is not here is under way, or in the feeder's memory. */
    boolean isNear() {
        return phase == Phase.FOLLOWING && near;
    }

    /** Whether the feeder's state is being copied. */
    boolean isFetching() {
        return phase == Phase.FETCHING;
    }

    /** Whether a feeder has sent something recently. */
    boolean isFed() {
        return phase == Phase.FOLLOWING && context.running.now() - fedAt < context.options.failureTimeoutNanos();
    }

    /** This feed could not be used. The next one shows the gap, and starts another stream. */
    void skip(Message.Feed feed) {
        skipped |= !feed.slots().isEmpty() || !feed.views().isEmpty();
        noteAnswer();
    }

    private void noteAnswer() {
        fedAt = context.running.now();
        patience = patience.after(0);
    }

    /** Whether this stream was applied whole. If not, a fence would make this process forward the skipped writes again. */
    boolean hasNoGap() {
        return !skipped;
    }

    /** How far the feeder has reported the log as durable at the members. */
    Position flushed() {
        return flushed;
    }

    /** Who is followed, or {@link Peers#NOBODY}. */
    int feederId() {
        return feederId;
    }

    long stream() {
        return stream;
    }

    /** The newest view that came in the order, or null. */
    ViewRecord newestView() {
        return newestView;
    }

    /**
     * Whether it is known who is in the view that the state stands in. Its beginning does not come when the state was in the
     * midst of it already: then it is the view that others say is decided, {@code decided}, once they have.
     */
    boolean knowsItsView(ViewRecord decided) {
        if (newestView != null && newestView.viewId() == applied.viewId()) {
            return true;
        }
        boolean learned = decided != null && decided.viewId() == applied.viewId();
        if (learned) {
            newestView = decided;
            context.out.add(new Effect.StandsIn(decided));
        }
        return learned;
    }

    /** Keeps a feeder, or finds another; {@code decided} is the newest view known to be decided, or null. */
    void tick(ViewRecord decided) {
        long decidedViewId = decided == null ? 0 : decided.viewId();
        if (context.histories.conflictsWith(fetchesFrom)) {
            stopFetching();
        }
        if (phase == Phase.IDLE || !feederServes(decidedViewId) || isFeederLeftOut(decided)) {
            if (isFeederSilent()) {
                patience = patience.doubled();
            }
            choose(decidedViewId);
        } else if (hasTakenNothing()) {
            follow(feederId); // it has skipped the feeds, and only this feeder keeps its log for it
        } else if (phase == Phase.FOLLOWING && context.now - ackedAt >= context.options.resendNanos()) {
            acknowledge();
        }
    }

    private boolean isFeederLeftOut(ViewRecord decided) {
        return decided != null && decided.memberOn(feederId) == null && context.peers.liveViewOf(feederId) < decided.viewId();
    }

    private boolean feederServes(long decidedViewId) {
        long viewId = context.peers.liveViewOf(feederId);
        if (viewId >= decidedViewId) {
            abreastAt = context.running.now();
        }
        return viewId > 0 && !isFeederSilent() && context.running.now() - abreastAt <= context.options.failureTimeoutNanos();
    }

    private boolean isFeederSilent() {
        return hasTakenNothing() && !isFed();
    }

    /** If even the fastest member's commits are slow, no other feeder would read its log sooner. */
    private boolean hasTakenNothing() {
        return phase == Phase.FOLLOWING && context.running.now() - heardAt > Math.max(patience.nanos(), context.peers.commitLimitNanos() / 2);
    }

    private void choose(long decidedViewId) {
        int live = context.peers.liveMember(decidedViewId, context.self.serverId() + changes);
        if (live == Peers.NOBODY) {
            leaveFeeder();
        } else {
            changes++;
            abreastAt = context.running.now();
            follow(live);
        }
    }

    void leaveFeeder() {
        phase = Phase.IDLE;
        feederId = Peers.NOBODY;
    }

    private void follow(int serverId) {
        phase = Phase.FOLLOWING;
        feederId = serverId;
        near = false;
        skipped = false;
        heardAt = context.running.now();
        ackedAt = context.now;
        context.out.send(serverId, new Message.Follow(++stream, applied));
    }

    /** Either way, the messages in flight on the old connection are lost. Without a new one, the next tick finds another feeder. */
    void onConnection(int serverId, boolean up) {
        if (up && serverId == feederId && phase == Phase.FOLLOWING) {
            follow(serverId);
        } else if (!up && serverId == feederId) {
            leaveFeeder();
        }
    }

    /** The feeder may have forgotten this process, and would pass over what it forwards until that was found out. */
    void renew() {
        if (phase == Phase.FOLLOWING) {
            follow(feederId);
        }
    }

    boolean isFromFeeder(MemberId from, long ofStream) {
        return phase != Phase.IDLE && from.serverId() == feederId && ofStream == stream;
    }

    /** More of the order; {@code deliver} takes its slots. */
    void onFeed(Message.Feed feed, long decidedViewId, Consumer<Slot> deliver) {
        heardAt = context.running.now();
        noteAnswer();
        LogRange range = new LogRange(feed.after(), feed.views(), feed.slots());
        if (phase != Phase.FOLLOWING || !feed.after().equals(applied) || !range.isUnbroken()) {
            // Something was passed over here while it could not be used: ask for it again.
            follow(feederId);
            return;
        }
        stopFetching();
        if (!range.isEmpty()) {
            range.forEach(this::beginView, deliver);
            for (int i = 0; i < feed.slots().size(); i++) {
                slots.add(feed.slots().get(i).position());
            }
            applied = range.last();
            slots.add(applied, decidedViewId);
        }
        near = feed.near();
        noteFlushed(feed.flushed());
        if (!range.isEmpty()) {
            acknowledge();
        }
    }

    /** A copy that is still under way is not needed any more. */
    void stopFetching() {
        if (fetchStream != 0) {
            fetchStream = 0;
            context.out.add(new Effect.StopFetching());
        }
    }

    private void beginView(ViewRecord view) {
        newestView = view;
        context.out.add(new Effect.FollowView(view));
    }

    /** What is flushed everywhere counts here when it is applied here. */
    private void noteFlushed(Position upTo) {
        Position least = upTo.compareTo(applied) < 0 ? upTo : applied;
        if (least.compareTo(flushed) > 0 && least.index() >= 0) {
            flushed = least;
            context.out.add(new Effect.FlushedEverywhere(least.viewId(), Order.of(least)));
        }
    }

    private void acknowledge() {
        ackedAt = context.now;
        context.out.send(feederId, new Message.FeedAck(stream, applied));
    }

    /** The feeder's log does not continue what is here. */
    void onBehind() {
        if (phase == Phase.FOLLOWING) {
            phase = Phase.FETCHING;
            fetchStream = stream;
            fetchesFrom = feederId;
            context.out.add(new Effect.FetchState(feederId, stream));
        }
    }

    /** The state that {@link Effect.FetchState} asked for could not be copied: perhaps from another. */
    void onFetchFailed(long ofStream) {
        if (ofStream == fetchStream) {
            fetchStream = 0;
            phase = phase == Phase.FETCHING ? Phase.IDLE : phase;
        }
    }
}
