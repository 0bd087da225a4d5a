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
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Turn;

/** Executes one incarnation's effects on the state and the clients: slots, views and roles. On the main event loop. */
@NullMarked
final class ApplyEffects implements Effect.Apply.Executor {
    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final Incarnations incarnations;
    private final Applier applier;
    private final CurrentView view;
    private final ReplicaSettings settings;
    private final RequestIntake requests;
    private final OwnBatches own;
    private final FreshReads freshReads;
    private final Barriers barriers;
    private final LogSide log;
    private final Checkpoints checkpoints;
    private final HeldRequest held;
    private final Replay replay;
    private final CatchUp catchUp;
    private final Departure departure;
    private final EnsembleClock clock;
    private final ReplicaMetrics metrics;
    private Turn turn = Turn.ENDLESS;
    private boolean finished;
    /** Whether a slot has been applied since replies last left. */
    private boolean delivering;

    private long deliveryNanos;
    private long deliveryMillis;

    ApplyEffects(
            MainLoop loop,
            CurrentIncarnation current,
            Incarnations incarnations,
            Applier applier,
            CurrentView view,
            ReplicaSettings settings,
            RequestIntake requests,
            OwnBatches own,
            FreshReads freshReads,
            Barriers barriers,
            LogSide log,
            Checkpoints checkpoints,
            HeldRequest held,
            Replay replay,
            CatchUp catchUp,
            Departure departure,
            EnsembleClock clock,
            ReplicaMetrics metrics) {
        this.loop = loop;
        this.current = current;
        this.incarnations = incarnations;
        this.applier = applier;
        this.view = view;
        this.settings = settings;
        this.requests = requests;
        this.own = own;
        this.freshReads = freshReads;
        this.barriers = barriers;
        this.log = log;
        this.checkpoints = checkpoints;
        this.held = held;
        this.replay = replay;
        this.catchUp = catchUp;
        this.departure = departure;
        this.clock = clock;
        this.metrics = metrics;
    }

    /** Whether {@code effect}, the next in order, can be executed now. If not, a turn is scheduled when it can. */
    boolean isReadyFor(Effect.Apply effect) {
        if (effect instanceof Effect.Deliver deliver) {
            boolean awaitsCheckpoint = checkpoints.holdsNextSlot();
            return applier.isInSlot() || !held.holds(deliver.slot()) && !awaitsCheckpoint;
        }
        if (!(effect instanceof Effect.BeginView begin && begin.fromDisk())) {
            return true;
        }
        if (!view.role().servesClients()) {
            dropRequests();
        }
        return replay.isDone(begin.view(), current.get()::scheduleTurn);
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
        if (!delivering) {
            delivering = true;
            requests.beforeDelivery();
            deliveryNanos = loop.nanoTime();
            deliveryMillis = clock.timeMillis();
        }
        if (!applier.isInSlot()) {
            applier.begin(slot, effect.own() ? own.delivered(slot) : null);
            clock.onStamp(BatchReader.timeMillisOf(slot.payload()), deliveryMillis);
        }
        finished = applier.goOn(turn);
        own.interrupted(applier.ownSlot());
        if (finished) {
            delivered(slot, effect.own());
        } else {
            applier.outputLeaves();
        }
    }

    private void delivered(Slot slot, boolean isOwn) {
        boolean inView = view.role().isInView();
        metrics.stats.applied(slot.payload(), isOwn, inView, deliveryMillis);
        freshReads.applied(slot.position());
        if (barriers.isDue(applier.sawSync())) {
            current.get().barrier(slot.position());
        }
        checkpoints.applied(slot.payload().length);
        catchUp.applied(slot, inView);
        if (!inView) {
            barriers.followed(slot);
        }
    }

    @Override
    public void beginView(Effect.BeginView effect) {
        ViewRecord next = effect.view();
        network().setEnsembleId(next.ensembleId());
        network().beginView(next);
        if (effect.fromDisk()) {
            own.beginMembership();
        }
        own.setMayStandBy(ViewRecord.allowsStandby(next) && next.voters().size() > 1);
        settings.enter(next);
        view.begin(next, self());
        checkpoints.enter(next);
        catchUp.viewBegan(next);
    }

    @Override
    public void followView(Effect.FollowView effect) {
        // An old view may have another id, because a standalone server draws a new one with a new server id.
        ViewRecord decided = current.core().status().decided();
        network().setEnsembleId((decided == null ? effect.view() : decided).ensembleId());
        settings.enter(effect.view());
        view.follow(effect.view(), self());
        catchUp.viewFollowed(effect.view());
    }

    @Override
    public void standsIn(Effect.StandsIn effect) {
        network().setEnsembleId(effect.view().ensembleId());
        settings.enter(effect.view());
        view.standsIn(effect.view(), self());
    }

    @Override
    public void flushedEverywhere(Effect.FlushedEverywhere effect) {
        barriers.release(Position.of(effect.viewId(), effect.upTo()));
    }

    @Override
    public void roleChanged(Effect.RoleChanged change) {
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
        long appliedNanos = loop.nanoTime();
        if (delivering) {
            delivering = false;
            metrics.stats.deliveryEnded();
            metrics.apply.update(appliedNanos - deliveryNanos, TimeUnit.NANOSECONDS);
        }
        applier.runAwaitingWhole();
        requests.afterDelivery();
        metrics.reply.update(loop.nanoTime() - appliedNanos, TimeUnit.NANOSECONDS);
        if (!current.isStopping()) {
            log.takeHeldBack();
            checkpoints.workOff();
            incarnations.followMembership();
        }
        view.zxidsAreUsedUp(own.inFlightCount(), current.core());
        current.followed().flush();
        requests.resumeBatches();
    }

    /** Forgets every unanswered request, because its client is dropped. */
    private void dropRequests() {
        own.drop();
        barriers.drop();
    }

    /** The incarnation has ended, possibly in the middle of a turn. */
    void abort() {
        dropRequests();
        delivering = false;
    }

    private NetworkEffects network() {
        return current.get().network();
    }

    private MemberId self() {
        return current.core().self();
    }
}
