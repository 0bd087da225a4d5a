package org.lockstep.replica.barriers;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.tree.BarrierPaths;

/**
 * What waits until every member has fsynced the log under a non-durable policy: replies to a {@code sync} under write-barrier,
 * replies to writes at the barrier paths, and the count of writes that a power loss could lose.
 *
 * <p>Members with the same settings start an fsync at about the same slot. Safety does not depend on that: a reply is released only by
 * what the members report, and a member that knows of no barrier gets there with its background fsync.
 */
public final class Barriers {
    private record Waiting(Position position, Runnable released) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final BarrierPaths paths;
    private final UnsyncedWrites unsynced;
    private final LongSupplier nanoTime;
    private final LongConsumer fsyncLater;
    private final BarrierPacing pacing;
    private FsyncPolicy policy = FsyncPolicy.DURABLE;
    private long pathWrites;
    private boolean postponed;

    /** @param fsyncLater starts a barrier at the applied position after so many milliseconds */
    public Barriers(BarrierPaths paths, LongSupplier nanoTime, LongConsumer fsyncLater) {
        this.paths = paths;
        this.nanoTime = nanoTime;
        this.fsyncLater = fsyncLater;
        this.pacing = new BarrierPacing(nanoTime.getAsLong());
        this.unsynced = new UnsyncedWrites(nanoTime);
    }

    /** These settings apply from the next slot on. */
    public void use(FsyncPolicy newPolicy, List<String> barrierPaths) {
        policy = newPolicy;
        paths.set(policy.isLazy() ? barrierPaths : List.of());
    }

    public boolean syncIsBarrier() {
        return policy.syncFlushes();
    }

    /** Whether the slot just applied needs an fsync now. To be asked once for each slot. */
    public boolean isDue(boolean hadSync) {
        int writes = paths.takeWriteCount();
        pathWrites += writes;
        if (hadSync && policy.syncFlushes()) {
            return true;
        }
        if (writes == 0 || postponed) {
            return false;
        }
        long delayMillis = pacing.delayMillis(nanoTime.getAsLong(), unsynced.added() - pathWrites);
        postponed = delayMillis > 0;
        if (postponed) {
            fsyncLater.accept(delayMillis);
        }
        return !postponed;
    }

    /** The fsync that was postponed starts now, and covers everything applied so far. */
    public void postponedFsyncStarts() {
        postponed = false;
    }

    /** These slots have reached this member. Those of a view that has not begun here may have another policy. */
    public void received(List<Effect> slots, long currentViewId) {
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = ((Effect.Secure) slots.get(i)).slot();
            if (policy.isLazy() || slot.position().viewId() != currentViewId) {
                unsynced.add(slot);
            }
        }
    }

    /** This server has applied {@code slot} from outside the view. */
    public void followed(Slot slot) {
        if (policy.isLazy()) {
            unsynced.add(slot);
        }
    }

    public Exposure exposure() {
        return policy.isLazy() ? unsynced.exposure() : Exposure.NONE;
    }

    /** Positions come in order. */
    public void add(Position position, Runnable released) {
        waiting.add(new Waiting(position, released));
    }

    /** Everything up to {@code flushed} is on the medium of every member. */
    public void release(Position flushed) {
        unsynced.fsynced(flushed);
        while (!waiting.isEmpty() && waiting.peek().position().compareTo(flushed) <= 0) {
            waiting.poll().released().run();
        }
    }

    /** Nobody will be answered any more: the clients are dropped. */
    public void drop() {
        waiting.clear();
    }
}
