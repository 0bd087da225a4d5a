package org.lockstep.replica.apply;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MalformedRecordException;

/** Applies log entries to a state without a running server, with the code that a server uses. */
@NullMarked
public final class OfflineReplay {
    private static final long UNWRITTEN_BYTES_MAX = 32 << 20;

    private final StateMachine state;
    private final DeadlyRequests poison;
    private final Consumer<Checkpoint> store;
    private final Applier applier;

    /**
     * Continues from the state's last checkpoint.
     *
     * @param lostWrites receives the writes that a replayed view discarded
     * @param poison the requests to skip
     * @param store writes a checkpoint to disk
     */
    public OfflineReplay(StateMachine state, LostWrites lostWrites, DeadlyRequests poison, Consumer<Checkpoint> store) {
        this.state = state;
        this.poison = poison;
        this.store = store;
        applier = new Applier(state, lostWrites, () -> {}, (at, millis) -> {}, bytes -> {}, poison);
    }

    public void beginView(ViewRecord view) {
        applier.view(view);
    }

    public void apply(Slot slot) {
        applier.slot(slot, null);
        limitHeap();
    }

    /** Applies the slot's requests up to {@code zxid}. Returns false if some are left, which ends the replay. */
    public boolean applyUpTo(Slot slot, long zxid) throws MalformedRecordException {
        boolean isWhole = applier.slotUpTo(slot, zxid);
        limitHeap();
        return isWhole;
    }

    /** A small slot can remove a large subtree. */
    private void limitHeap() {
        if (state.changedBytes() > UNWRITTEN_BYTES_MAX) {
            checkpoint(state, applier.applied(), store);
        }
    }

    /** The position of the last slot that was applied. */
    public Position applied() {
        return applier.applied();
    }

    /** The request that was being applied when {@link #apply} failed. */
    public DeadlyRequests.Request currentRequest() {
        return poison.next();
    }

    /** Writes the state to disk, and records that it stands at {@code position}. */
    public static void checkpoint(StateMachine state, Position position, Consumer<Checkpoint> store) {
        Checkpoint changes = state.freeze(Positions.toMark(position));
        if (changes != null) {
            store.accept(changes);
            state.checkpointDone(changes);
        }
    }
}
