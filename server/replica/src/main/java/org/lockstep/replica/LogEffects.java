package org.lockstep.replica;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.state.BatchReader;

/** Hands the core's log effects to the log, and reports each completion to the core. On the main event loop. */
@NullMarked
final class LogEffects implements LogSide.Listener {
    private final ReplicaParts parts;
    private final Completions completions = new Completions();
    private final List<Effect> slots = new ArrayList<>();
    private final List<Effect> others = new ArrayList<>();

    LogEffects(ReplicaParts parts) {
        this.parts = parts;
    }

    /** Keeps the effect until {@link #handOver}. */
    void add(Effect.Log effect) {
        (effect instanceof Effect.Secure ? slots : others).add(effect);
    }

    /** Forgets what has not been handed over. */
    void clear() {
        slots.clear();
        others.clear();
    }

    /** Slots go first, because nothing else that is asked in the same turn may come before them. */
    void handOver() {
        if (!slots.isEmpty()) {
            parts.incarnation().flushPeers(); // the slots travel while the own log takes them
            boolean done = append();
            for (int i = 0; done && i < slots.size(); i++) {
                ((Effect.Log) slots.get(i)).runOn(completions);
            }
            slots.clear();
        }
        if (!others.isEmpty()) {
            for (int i = 0; i < others.size(); i++) {
                if (others.get(i) instanceof Effect.Flush flush) {
                    parts.medium.flushAsked(
                            Position.of(flush.viewId(), flush.upTo()),
                            parts.incarnation().stableBytes());
                }
            }
            parts.log.add(others);
            others.clear();
        }
    }

    /** Returns whether the log is already done with the slots. Otherwise {@link #onLogDone} follows. */
    private boolean append() {
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = ((Effect.Secure) slots.get(i)).slot();
            if (!parts.own.sent(slot)) {
                long nowMillis = parts.clock.timeMillis();
                parts.metrics.stats.received(slot.payload(), nowMillis);
                // Its client may write here before it is applied.
                parts.clock.onStamp(BatchReader.timeMillisOf(slot.payload()), nowMillis);
            }
        }
        ViewRecord view = parts.view.record();
        parts.freshReads.received(slots);
        parts.barriers.received(slots, view == null ? 0 : view.viewId());
        parts.lone.noteArrived(slots, parts.view.rank(), parts.loop.nanoTime());
        // With nobody else to serve, an fsync on the main loop saves two thread switches. A server with peers must keep
        // sending heartbeats, however long its disk takes.
        return parts.log.secure(slots, parts.view.isAlone() && parts.requests.isQuiet());
    }

    @Override
    public void onSecured(List<Effect> appended) {
        parts.incarnation().secured(appended);
    }

    @Override
    public void onLogDone(List<Effect> effects) {
        if (!parts.incarnation().isOver()) {
            for (int i = 0; i < effects.size(); i++) {
                ((Effect.Log) effects.get(i)).runOn(completions);
            }
        }
        parts.medium.logMoved();
        parts.incarnation().turn();
    }

    /** The log has installed this view, or none if it is null. */
    void useInstalled(@Nullable ViewRecord installed) {
        parts.log.setLazy(ViewRecord.policyOf(installed, parts.options.policy()).isLazy());
        parts.medium.setInstalled(installed);
    }

    /** What follows when the log has done an effect. The core is told last. */
    private final class Completions implements Effect.Log.Executor {
        @Override
        public void secure(Effect.Secure effect) {
            Position position = effect.slot().position();
            if (position.rank() == parts.view.rank()) {
                parts.own.secured(position);
            }
            parts.core().logDone(effect);
        }

        @Override
        public void flush(Effect.Flush effect) {
            parts.medium.flushed(Position.of(effect.viewId(), effect.upTo()));
            parts.core().logDone(effect);
        }

        @Override
        public void flushAll(Effect.FlushAll effect) {
            parts.core().logDone(effect);
        }

        @Override
        public void store(Effect.Store effect) {
            recordStored(effect, effect.recordNumber());
        }

        @Override
        public void install(Effect.Install effect) {
            parts.medium.flushed(CurrentView.endOf(effect.view().viewId() - 1));
            useInstalled(effect.view());
            parts.followed().installed();
            recordStored(effect, effect.recordNumber());
        }

        private void recordStored(Effect.Log effect, long number) {
            parts.core().logDone(effect);
            parts.incarnation().network().recordStored(number);
        }
    }
}
