package org.lockstep.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.checkpoint.LogFlushes;
import org.lockstep.replica.checkpoint.LogTrimmer;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.view.CurrentView;

/** Hands the core's log effects to the log, and reports each completion to the core. On the main event loop. */
@NullMarked
final class LogEffects implements LogSide.Listener {
    /** Up to this size, slots are appended before they are sent, so that they share a packet with the row. */
    private static final int QUICK_APPEND_BYTES = 32 << 10;

    private final CurrentIncarnation current;
    private final SlotArrivals arrivals;
    private final LogSide log;
    private final FsyncPolicy configuredPolicy;
    private final LogFlushes flushes;
    private final LogTrimmer trimmer;
    private final Checkpoints checkpoints;
    private final CurrentView view;
    private final OwnBatches own;
    private final BooleanSupplier isQuiet;
    private final List<Effect> slots = new ArrayList<>();
    private final List<Effect> others = new ArrayList<>();

    /** @param isQuiet as {@code RequestOrder.setQuiet} */
    LogEffects(
            CurrentIncarnation current,
            SlotArrivals arrivals,
            LogSide log,
            FsyncPolicy configuredPolicy,
            LogFlushes flushes,
            LogTrimmer trimmer,
            Checkpoints checkpoints,
            CurrentView view,
            OwnBatches own,
            BooleanSupplier isQuiet) {
        this.current = current;
        this.arrivals = arrivals;
        this.log = log;
        this.configuredPolicy = configuredPolicy;
        this.flushes = flushes;
        this.trimmer = trimmer;
        this.checkpoints = checkpoints;
        this.view = view;
        this.own = own;
        this.isQuiet = isQuiet;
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
            if (payloadBytes() > QUICK_APPEND_BYTES) {
                current.get().flushPeers(); // the slots travel while the own log takes them
            }
            boolean done = append();
            for (int i = 0; done && i < slots.size(); i++) {
                completed((Effect.Log) slots.get(i));
            }
            slots.clear();
        }
        if (!others.isEmpty()) {
            for (int i = 0; i < others.size(); i++) {
                if (others.get(i) instanceof Effect.Flush flush) {
                    flushes.requested(Position.of(flush.viewId(), flush.upTo()));
                }
            }
            log.add(others);
            others.clear();
        }
    }

    private long payloadBytes() {
        long bytes = 0;
        for (int i = 0; i < slots.size(); i++) {
            bytes += ((Effect.Secure) slots.get(i)).slot().payload().length;
        }
        return bytes;
    }

    /** Returns whether the log is already done with the slots. Otherwise {@link #onLogDone} follows. */
    private boolean append() {
        arrivals.record(slots);
        // With nobody else to serve, an fsync on the main loop saves two thread switches. A server with peers must keep
        // sending heartbeats, however long its disk takes.
        return log.secure(slots, view.isAlone() && isQuiet.getAsBoolean());
    }

    @Override
    public void onSecured(List<Effect> appended) {
        current.get().secured(appended);
    }

    @Override
    public void onLogDone(List<Effect> effects) {
        if (!current.get().isOver()) {
            current.get().advance(); // the core times its fsyncs
            for (int i = 0; i < effects.size(); i++) {
                completed((Effect.Log) effects.get(i));
            }
        }
        checkpoints.logAdvanced();
        current.get().turn();
    }

    /** The log has installed this view, or none if it is null. */
    void useInstalled(@Nullable ViewRecord installed) {
        log.setLazy(ViewRecord.policyOf(installed, configuredPolicy).isLazy());
        trimmer.setInstalled(installed);
    }

    /** What follows when the log has done an effect. The core is told last. */
    private void completed(Effect.Log effect) {
        switch (effect) {
            case Effect.Secure(Slot slot) -> {
                if (slot.position().rank() == view.rank()) {
                    own.secured(slot.position());
                }
                current.core().logDone(effect);
            }
            case Effect.Flush flush -> {
                checkpoints.logFlushed(Position.of(flush.viewId(), flush.upTo()));
                current.core().logDone(effect);
            }
            case Effect.FlushAll _ -> current.core().logDone(effect);
            case Effect.Store store -> recordStored(effect, store.recordNumber());
            case Effect.Install install -> {
                checkpoints.logFlushed(CurrentView.endOf(install.view().viewId() - 1));
                useInstalled(install.view());
                current.followed().installed();
                recordStored(effect, install.recordNumber());
            }
        }
    }

    private void recordStored(Effect.Log effect, long number) {
        current.core().logDone(effect);
        current.get().network().recordStored(number);
    }
}
