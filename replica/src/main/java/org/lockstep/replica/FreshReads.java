package org.lockstep.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.UnappliedWrites;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.TouchedPaths;
import org.lockstep.wire.RequestType;

/**
 * Lets a read see all that anybody was told before it came, on whichever server ({@code reads=linearizable}). It waits for the
 * slots that this server has secured and told of, has not applied yet, and that touch its path; and while this server cannot know
 * that it is still in the view. On the main event loop only.
 */
public final class FreshReads {
    /** Nothing is awaited: the read may be answered now. */
    public static final long NOTHING = Long.MIN_VALUE;

    /** A read that waits. */
    public interface Held {
        /** It may be answered. */
        void ready();

        /** It has waited for too long. */
        void giveUp();
    }

    /** Knows the turns that {@link RequestOrder#afterOwnWrites} gives. */
    interface OwnPlaces {
        /** Whether the turn of a read that is queued now comes behind everything up to {@code order} of the view {@code viewId}. */
        boolean comeBehind(long viewId, long order);
    }

    /** Says something of a read. */
    interface ReadTest {
        boolean test(int opcode, byte[] record, int offset, int length);
    }

    /** Of a read that waits for a marker instead of a place in a view. */
    private static final long OUTSIDE = -1;

    private record Waiting(Held read, long viewId, long order, long untilNanos) {}

    private final LongSupplier clock;
    private final boolean local;
    private final LongPredicate lease;
    private final OwnPlaces ownPlaces;
    private final TouchedPaths paths = new TouchedPaths();
    private final UnappliedWrites writes = new UnappliedWrites(payload -> paths.ofBatch(payload, this.ofWrites));
    private final TouchedPaths.Visitor ofWrites = new TouchedPaths.Visitor() {
        @Override
        public void path(int hash) {
            writes.touch(hash);
        }

        @Override
        public void everything() {
            writes.touchEverything();
        }

        @Override
        public void ephemerals() {
            writes.touchSome();
        }
    };
    private final TouchedPaths.Visitor ofRead = new TouchedPaths.Visitor() {
        @Override
        public void path(int hash) {
            awaited = Math.max(awaited, writes.lastTouching(hash));
        }

        @Override
        public void everything() {
            awaited = Math.max(awaited, writes.last());
        }
    };
    private List<Waiting> waiting = new ArrayList<>();
    private List<Waiting> looking = new ArrayList<>();
    private final Consumer<Runnable> marker;
    private final ReadTest hangsOnSessions;
    private long awaited;
    private boolean shared;
    /** In its view: no row goes out, so nothing is ever told. */
    private boolean alone;
    private boolean outside;
    private long markersSent;
    private long markersBack;

    /**
     * @param clock monotonic, in nanoseconds
     * @param local reads are answered from whatever is applied
     * @param lease whether this server is certainly in the view at this time of {@code clock}
     * @param ownPlaces where this server's next read would have its turn among the slots
     * @param marker orders a request that does nothing, and runs what it is given when that is applied
     * @param hangsOnSessions whether the end of a session could change the answer to a read
     */
    FreshReads(LongSupplier clock, boolean local, LongPredicate lease, OwnPlaces ownPlaces, Consumer<Runnable> marker,
            ReadTest hangsOnSessions) {
        this.hangsOnSessions = hangsOnSessions;
        this.clock = clock;
        this.ownPlaces = ownPlaces;
        this.marker = marker;
        this.local = local;
        this.lease = lease;
    }

    /** Reads that never wait. */
    public static FreshReads none() {
        return new FreshReads(() -> 0, true, now -> true, (viewId, order) -> false, then -> { },
                (opcode, record, offset, length) -> true);
    }

    // ---- for those who serve clients

    /** What a local request that comes now must wait for; {@link #NOTHING}, or something for {@link #hold}. */
    public long awaitedBy(int opcode, byte[] record, int offset, int length) {
        return awaitedBy(opcode, record, offset, length, false);
    }

    /** @param wasLeased whether {@link #isLeased} has said yes since the request came: what anybody was told before that is here */
    public long awaitedBy(int opcode, byte[] record, int offset, int length, boolean wasLeased) {
        if (!(shared || outside) || !RequestType.of(opcode).readsNodes()) {
            return NOTHING;
        }
        if (outside) {
            return markersSent + 1;
        }
        awaited = Order.NONE;
        if (!writes.isEmpty()) {
            paths.ofRead(opcode, record, offset, length, ofRead);
            awaitSessionEnds(opcode, record, offset, length);
        }
        return writes.isApplied(writes.viewId(), awaited) && (wasLeased || isLeased()) ? NOTHING : awaited;
    }

    /** Whether reads need a lease, and there is one now. The clock is asked: a process that was stopped must not go by the time before. */
    public boolean isLeased() {
        return shared && lease.test(clock.getAsLong());
    }

    /** The state can say whether they matter to a read only if nothing else is about to change what that looks at. */
    private void awaitSessionEnds(int opcode, byte[] record, int offset, int length) {
        long lastEnd = writes.lastTouchingSome();
        if (!writes.isApplied(writes.viewId(), lastEnd)
                && (!writes.isApplied(writes.viewId(), awaited) || hangsOnSessions.test(opcode, record, offset, length))) {
            awaited = Math.max(awaited, lastEnd);
        }
    }

    /**
     * Whether a read that awaits {@code awaitedPlace}, as just told, may as well take its turn behind this server's own writes, as
     * {@link RequestOrder#afterOwnWrites} gives it: then what its client sends behind it need not wait. A later end of the lease
     * changes nothing: what anybody was told before the read came is among the slots that are awaited.
     */
    public boolean comesBehindOwnWrites(long awaitedPlace) {
        return !outside && ownPlaces.comeBehind(writes.viewId(), awaitedPlace) && lease.test(clock.getAsLong());
    }

    /** Calls {@code read} back when what it awaits is there, or {@code patienceMillis} from now. */
    public void hold(long awaitedPlace, Held read, long patienceMillis) {
        long untilNanos = clock.getAsLong() + patienceMillis * 1_000_000;
        waiting.add(new Waiting(read, outside ? OUTSIDE : writes.viewId(), awaitedPlace, untilNanos));
        if (outside) {
            long number = ++markersSent;
            marker.accept(() -> markersBack = number);
        }
    }

    // ---- for the replica

    /** These slots were given to the log. */
    void received(List<Effect> slots) {
        writes.received(slots);
        if (alone) {
            writes.toldAll();
        }
    }

    /** The others hear what this server has secured. */
    void told(Row row) {
        writes.told(row);
    }

    /** Clients are served before all that is stable is applied here: whoever follows this server may have it already. */
    void servedBehind() {
        writes.toldAll();
    }

    void applied(Position position) {
        writes.applied(position);
    }

    /** A view begins here. Where there is no other voter, nobody else answers anything. */
    void viewBegan(ViewRecord view) {
        writes.viewBegan(view.viewId());
        alone = view.members().size() == 1;
        if (alone) {
            writes.toldAll();
        }
        shared = !local && view.voters().size() > 1;
    }

    /**
     * This voter serves clients although it is in no view, or does so no more. No write waits for it, so it cannot know what it
     * lacks: each read goes behind a marker through the order.
     */
    void servesOutside(boolean value) {
        outside = value && !local;
    }

    /** Out of every view. The clients are dropped. */
    void left() {
        shared = false;
        outside = false;
        markersBack = markersSent; // those under way never come back
        waiting.clear();
    }

    /** Something may have been applied, or heard, or time has passed: lets go of the reads that need wait no longer. */
    void look() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Waiting> looked = waiting;
        waiting = looking;
        looking = looked;
        long now = clock.getAsLong();
        boolean leased = lease.test(now);
        for (int i = 0; i < looked.size(); i++) {
            Waiting one = looked.get(i);
            if (one.viewId() == OUTSIDE ? one.order() <= markersBack : leased && writes.isApplied(one.viewId(), one.order())) {
                one.read().ready();
            } else if (now - one.untilNanos() > 0) {
                one.read().giveUp();
            } else {
                waiting.add(one);
            }
        }
        looked.clear();
    }
}
