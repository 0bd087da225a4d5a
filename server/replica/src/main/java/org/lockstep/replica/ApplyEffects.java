package org.lockstep.replica;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Turn;

/** Executes the effects that concern the state and the clients: slots, views and roles. On the main event loop. */
@NullMarked
final class ApplyEffects implements Effect.Apply.Executor {
    private final ReplicaParts parts;
    private Turn turn = Turn.ENDLESS;
    private boolean finished;
    private boolean awaitsCheckpoint;
    /** Whether a slot has been applied since replies last left. */
    private boolean delivering;

    private long deliveryNanos;
    private long deliveryMillis;

    ApplyEffects(ReplicaParts parts) {
        this.parts = parts;
    }

    /** Whether {@code effect}, the next in order, can be executed now. If not, a turn is scheduled when it can. */
    boolean isReadyFor(Effect.Apply effect) {
        if (effect instanceof Effect.Deliver deliver) {
            awaitsCheckpoint = !parts.applier.isInSlot() && parts.medium.mustCheckpointFirst();
            return parts.applier.isInSlot() || !parts.held.holds(deliver.slot()) && !awaitsCheckpoint;
        }
        if (!(effect instanceof Effect.BeginView begin && begin.fromDisk())) {
            return true;
        }
        if (!parts.role.get().servesClients()) {
            dropRequests();
        }
        return parts.replay.isDone(begin.view(), parts.incarnation()::scheduleTurn);
    }

    /** Whether the next slot waits for a checkpoint. */
    boolean awaitsCheckpoint() {
        return awaitsCheckpoint;
    }

    /** Returns false if {@code slice} ended in the middle of a slot, which must then be passed again. */
    boolean execute(Effect.Apply effect, Turn slice) {
        turn = slice;
        finished = true;
        effect.runOn(this);
        return finished;
    }

    @Override
    public void deliver(Effect.Deliver effect) {
        Slot slot = effect.slot();
        Applier applier = parts.applier;
        if (!delivering) {
            delivering = true;
            parts.requests.beforeDelivery();
            deliveryNanos = parts.loop.nanoTime();
            deliveryMillis = parts.clock.timeMillis();
        }
        if (!applier.isInSlot()) {
            applier.begin(slot, effect.own() ? parts.own.delivered(slot) : null);
            parts.clock.onStamp(BatchReader.timeMillisOf(slot.payload()), deliveryMillis);
        }
        finished = applier.goOn(turn);
        parts.own.interrupted(applier.ownSlot());
        if (finished) {
            delivered(slot, effect.own());
        } else {
            applier.outputLeaves();
        }
    }

    private void delivered(Slot slot, boolean isOwn) {
        boolean inView = parts.role.get().isInView();
        parts.metrics.stats.applied(slot.payload(), isOwn, inView, deliveryMillis);
        parts.freshReads.applied(slot.position());
        if (parts.barriers.isDue(parts.applier.sawSync())) {
            parts.incarnation().barrier(slot.position());
        }
        parts.medium.applied(slot.payload().length);
        parts.pacing.applied(slot.payload().length);
        if (!inView) {
            parts.catchUpReports.tookIn(slot.payload().length);
            parts.barriers.followed(slot);
            if (!parts.resources.isObserver()) {
                parts.followed().add(slot);
            }
        }
    }

    @Override
    public void beginView(Effect.BeginView effect) {
        ViewRecord view = effect.view();
        network().setEnsembleId(view.ensembleId());
        network().beginView(view);
        if (effect.fromDisk()) {
            parts.own.beginMembership();
        }
        parts.own.setMayStandBy(ViewRecord.allowsStandby(view) && view.voters().size() > 1);
        parts.settings.enter(view);
        parts.view.begin(view, self());
        parts.medium.setIncarnation(parts.incarnation(), view);
        parts.followed().drop();
        view.members().forEach(member -> parts.pacing.onAdmitted(member.serverId()));
    }

    @Override
    public void followView(Effect.FollowView effect) {
        // An old view may have another id, because a standalone server draws a new one with a new server id.
        ViewRecord decided = parts.core().status().decided();
        network().setEnsembleId((decided == null ? effect.view() : decided).ensembleId());
        parts.settings.enter(effect.view());
        parts.view.follow(effect.view(), self());
        if (!parts.resources.isObserver()) {
            parts.followed().add(effect.view());
        }
    }

    @Override
    public void standsIn(Effect.StandsIn effect) {
        network().setEnsembleId(effect.view().ensembleId());
        parts.settings.enter(effect.view());
        parts.view.standsIn(effect.view(), self());
    }

    @Override
    public void flushedEverywhere(Effect.FlushedEverywhere effect) {
        parts.barriers.release(Position.of(effect.viewId(), effect.upTo()));
    }

    @Override
    public void roleChanged(Effect.RoleChanged change) {
        if (change.role() instanceof Role.Excluded excluded) {
            parts.incarnations.excluded(excluded, change.cause(), change.decided());
        } else if (change.leavesView()) {
            becomeStandby(change);
        } else {
            parts.view.changeRole(change, self());
            if (change.role() instanceof Role.CatchingUp catchingUp && catchingUp.copiesState()) {
                parts.own.drop(); // nobody can tell which of them the copy will contain
            }
        }
    }

    private void becomeStandby(Effect.RoleChanged change) {
        Position at = parts.applier.applied();
        network().beginView(change.decided());
        parts.own.nameOrigin(self().incarnation());
        parts.medium.setIncarnation(parts.incarnation(), null);
        parts.log.execute(MemberLog::flushAll, () -> parts.medium.flushed(at)); // a checkpoint may be waiting for that
        parts.followed().beginAt(at);
        parts.view.changeRole(change, self());
        parts.departure.left();
    }

    /** Everything that could be applied in this turn is, so replies may leave. */
    void turnDone() {
        long appliedNanos = parts.loop.nanoTime();
        if (delivering) {
            delivering = false;
            parts.metrics.stats.deliveryEnded();
            parts.metrics.apply.update(appliedNanos - deliveryNanos, TimeUnit.NANOSECONDS);
        }
        parts.requests.runAwaitingWhole();
        parts.requests.afterDelivery();
        parts.metrics.reply.update(parts.loop.nanoTime() - appliedNanos, TimeUnit.NANOSECONDS);
        if (!parts.shutdown.isStopping()) {
            parts.log.takeHeldBack();
            parts.medium.workOff(parts.applier.applied());
            parts.incarnations.followMembership();
        }
        parts.view.zxidsAreUsedUp(parts.own.inFlightCount(), parts.core());
        parts.followed().flush();
        if (parts.own.hasNext() && !parts.pacing.isWaiting()) {
            parts.incarnation().scheduleTurn(); // the next batch may have waited for what is applied now
        }
    }

    /** Forgets every unanswered request, because its client is dropped. */
    void dropRequests() {
        parts.own.drop();
        parts.barriers.drop();
    }

    /** The incarnation has ended, possibly in the middle of a turn. */
    void abort() {
        dropRequests();
        delivering = false;
    }

    private NetworkEffects network() {
        return parts.incarnation().network();
    }

    private MemberId self() {
        return parts.core().self();
    }
}
