package org.lockstep.replica;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.intake.RequestIntake;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.replay.HeldRequest;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Turn;

/** Applies stable slots, and lets their replies leave. On the main event loop. */
@NullMarked
final class SlotDelivery {
    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final Applier applier;
    private final CurrentView view;
    private final RequestIntake requests;
    private final OwnBatches own;
    private final Barriers barriers;
    private final Checkpoints checkpoints;
    private final HeldRequest held;
    private final CatchUp catchUp;
    private final EnsembleClock clock;
    private final ReplicaMetrics metrics;
    /** Whether a slot has been applied since replies last left. */
    private boolean delivering;

    private long deliveryNanos;
    private long deliveryMillis;

    SlotDelivery(
            MainLoop loop,
            CurrentIncarnation current,
            Applier applier,
            CurrentView view,
            RequestIntake requests,
            OwnBatches own,
            Barriers barriers,
            Checkpoints checkpoints,
            HeldRequest held,
            CatchUp catchUp,
            EnsembleClock clock,
            ReplicaMetrics metrics) {
        this.loop = loop;
        this.current = current;
        this.applier = applier;
        this.view = view;
        this.requests = requests;
        this.own = own;
        this.barriers = barriers;
        this.checkpoints = checkpoints;
        this.held = held;
        this.catchUp = catchUp;
        this.clock = clock;
        this.metrics = metrics;
    }

    boolean isReadyFor(Slot slot) {
        boolean awaitsCheckpoint = checkpoints.holdsNextSlot();
        return applier.isInSlot() || !held.holds(slot) && !awaitsCheckpoint;
    }

    /** Returns false if {@code turn} ended in the middle of the slot. */
    boolean deliver(Effect.Deliver effect, Turn turn) {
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
        boolean finished = applier.goOn(turn);
        own.interrupted(applier.ownSlot());
        if (finished) {
            delivered(slot, effect.own());
        } else {
            applier.outputLeaves();
            checkpoints.sliceEnded();
        }
        return finished;
    }

    private void delivered(Slot slot, boolean isOwn) {
        boolean inView = view.role().isInView();
        metrics.stats.applied(slot.payload(), isOwn, inView, deliveryMillis);
        requests.freshReads().applied(slot.position());
        if (barriers.isDue(applier.sawSync())) {
            current.get().barrier(slot.position());
        }
        checkpoints.applied(slot.payload().length);
        catchUp.applied(slot, inView);
        if (!inView) {
            barriers.followed(slot);
        }
    }

    void sendReplies() {
        long appliedNanos = loop.nanoTime();
        if (delivering) {
            delivering = false;
            metrics.stats.deliveryEnded();
            metrics.apply.update(appliedNanos - deliveryNanos, TimeUnit.NANOSECONDS);
        }
        applier.runAwaitingWhole();
        requests.afterDelivery();
        metrics.reply.update(loop.nanoTime() - appliedNanos, TimeUnit.NANOSECONDS);
    }

    void abort() {
        delivering = false;
    }
}
