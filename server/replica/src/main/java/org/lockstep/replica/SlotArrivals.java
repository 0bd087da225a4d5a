package org.lockstep.replica;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.BatchReader;

/** Shows slots that are about to be appended to the parts that must know of them before they are stable. */
@NullMarked
final class SlotArrivals {
    private final MainLoop loop;
    private final CurrentView view;
    private final OwnBatches own;
    private final FreshReads freshReads;
    private final Barriers barriers;
    private final EnsembleClock clock;
    private final ReplicaStats stats;
    private final LoneRequests lone = new LoneRequests();

    SlotArrivals(
            MainLoop loop,
            CurrentView view,
            OwnBatches own,
            FreshReads freshReads,
            Barriers barriers,
            EnsembleClock clock,
            ReplicaStats stats) {
        this.loop = loop;
        this.view = view;
        this.own = own;
        this.freshReads = freshReads;
        this.barriers = barriers;
        this.clock = clock;
        this.stats = stats;
    }

    void record(List<Effect> slots) {
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = ((Effect.Secure) slots.get(i)).slot();
            if (!own.sent(slot)) {
                long nowMillis = clock.timeMillis();
                stats.received(slot.payload(), nowMillis);
                // Its client may write here before it is applied.
                clock.onStamp(BatchReader.timeMillisOf(slot.payload()), nowMillis);
            }
        }
        ViewRecord record = view.record();
        freshReads.received(slots);
        barriers.received(slots, record == null ? 0 : record.viewId());
        lone.noteArrived(slots, view.rank(), loop.nanoTime());
    }

    /** As {@link ReplicaStatus#hasLoneRequests}. */
    boolean hasLoneRequests() {
        return lone.areComing(loop.nanoTime());
    }
}
