package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.replay.Replay;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.replica.view.Departure;
import org.lockstep.state.Turn;

/** Executes one incarnation's effects on the state and the clients: slots, views and roles. On the main event loop. */
@NullMarked
final class ApplyEffects {
    private final CurrentIncarnation current;
    private final SlotDelivery delivery;
    private final Incarnations incarnations;
    private final Applier applier;
    private final CurrentView view;
    private final OwnBatches own;
    private final Barriers barriers;
    private final LogSide log;
    private final Checkpoints checkpoints;
    private final Replay replay;
    private final CatchUp catchUp;
    private final Departure departure;

    ApplyEffects(
            CurrentIncarnation current,
            SlotDelivery delivery,
            Incarnations incarnations,
            Applier applier,
            CurrentView view,
            OwnBatches own,
            Barriers barriers,
            LogSide log,
            Checkpoints checkpoints,
            Replay replay,
            CatchUp catchUp,
            Departure departure) {
        this.current = current;
        this.delivery = delivery;
        this.incarnations = incarnations;
        this.applier = applier;
        this.view = view;
        this.own = own;
        this.barriers = barriers;
        this.log = log;
        this.checkpoints = checkpoints;
        this.replay = replay;
        this.catchUp = catchUp;
        this.departure = departure;
    }

    /** Forgets what the previous incarnation left in the parts that outlive it. */
    void reset(@Nullable ViewRecord decided) {
        view.reset(current.core(), decided);
        checkpoints.enter(null);
        replay.end();
        own.nameOrigin(self().incarnation());
    }

    /** Whether {@code effect}, the next in order, can be executed now. If not, a turn is scheduled when it can. */
    boolean isReadyFor(Effect.Apply effect) {
        ViewRecord decided = current.core().status().decided();
        applier.setDecidedViewId(decided == null ? 0 : decided.viewId());
        if (effect instanceof Effect.Deliver deliver) {
            return delivery.isReadyFor(deliver.slot());
        }
        if (!(effect instanceof Effect.BeginView begin && begin.fromDisk())) {
            return true;
        }
        if (!view.hasClients()) {
            dropRequests();
        }
        return replay.isDone(begin.view(), current.get()::scheduleTurn);
    }

    /** Returns false if {@code slice} ended in the middle of a slot, which must then be passed again. */
    boolean execute(Effect.Apply effect, Turn slice) {
        switch (effect) {
            case Effect.Deliver deliver -> {
                return delivery.deliver(deliver, slice);
            }
            case Effect.FlushedEverywhere flushed -> barriers.release(Position.of(flushed.viewId(), flushed.upTo()));
            case Effect.BeginView begin -> beginView(begin);
            case Effect.FollowView follow -> followView(follow);
            case Effect.StandsIn standsIn -> standsIn(standsIn);
            case Effect.RoleChanged change -> roleChanged(change);
        }
        return true;
    }

    private void beginView(Effect.BeginView effect) {
        ViewRecord next = effect.view();
        network().setEnsembleId(next.ensembleId());
        network().beginView(next);
        if (effect.fromDisk()) {
            own.beginMembership();
        }
        own.setMayStandBy(next.voters().size() > 1);
        view.begin(next, self(), current.core().pauses().millisBefore(next.viewId()));
        checkpoints.enter(next);
        catchUp.viewBegan(next);
    }

    private void followView(Effect.FollowView effect) {
        // An old view may have another id, because a standalone server draws a new one with a new server id.
        ViewRecord decided = current.core().status().decided();
        network().setEnsembleId((decided == null ? effect.view() : decided).ensembleId());
        view.follow(effect.view(), self());
        catchUp.viewFollowed(effect.view());
    }

    private void standsIn(Effect.StandsIn effect) {
        network().setEnsembleId(effect.view().ensembleId());
        view.standsIn(effect.view(), self());
    }

    private void roleChanged(Effect.RoleChanged change) {
        if (change.role() instanceof Role.Excluded excluded) {
            incarnations.excluded(excluded, change.cause(), change.decided());
        } else if (change.leavesView()) {
            becomeStandby(change);
        } else {
            view.changeRole(change, self());
            if (change.role() instanceof Role.CatchingUp catchingUp && catchingUp.copiesState()) {
                own.drop(); // nobody can tell which of them the copy will contain
            }
        }
    }

    private void becomeStandby(Effect.RoleChanged change) {
        Position at = applier.applied();
        network().beginView(change.decided());
        own.nameOrigin(self().incarnation());
        checkpoints.enter(null);
        log.execute(MemberLog::flushAll, () -> checkpoints.logFlushed(at)); // a checkpoint may be waiting for that
        current.followed().beginAt(at);
        view.changeRole(change, self());
        departure.left();
    }

    /** Everything that could be applied in this turn is, so replies may leave. */
    void turnDone() {
        delivery.sendReplies();
        if (!current.isStopping()) {
            log.takeHeldBack();
            checkpoints.workOff();
            incarnations.followMembership();
        }
        view.zxidsAreUsedUp(own.inFlightCount(), current.core());
        current.followed().flush();
    }

    /** Forgets every unanswered request, because its client is dropped. */
    private void dropRequests() {
        own.drop();
        barriers.drop();
    }

    /** The incarnation has ended, possibly in the middle of a turn. */
    void abort() {
        dropRequests();
        delivery.abort();
    }

    private NetworkEffects network() {
        return current.get().network();
    }

    private MemberId self() {
        return current.core().self();
    }
}
