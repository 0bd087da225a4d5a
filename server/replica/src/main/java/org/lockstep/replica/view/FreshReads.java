package org.lockstep.replica.view;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.UnappliedWrites;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.requests.TouchedPaths;
import org.lockstep.wire.RequestType;

/**
 * Lets a read see all that anybody was told before it came, on whichever server ({@code reads=linearizable}). It waits for the
 * slots that this server has secured and told of, has not applied yet, and that touch its path; and while this server cannot know
 * that it is still in the view. Outside the view, it waits for a marker through the log instead.
 *
 * <p>What a read waits for is fixed when it arrives, so any number can wait together. On the main event loop only.
 */
public final class FreshReads {
    /** Nothing is awaited: the read may be answered now. */
    public static final long NOTHING = Long.MIN_VALUE;

    /** The client of reads that wait. */
    public interface Waiter {
        /** A wait is over. */
        void ready();

        /** A wait has lasted too long. */
        void timedOut();
    }

    /** Whether this server is certainly in the view. Times are those of the reads' clock. */
    public interface Lease {
        /** Also asks for a lease, if there is none or it ends soon. */
        boolean test(long nowNanos);

        /** How long ago it was last certain. Asks for nothing. */
        default long uncertainNanos(long nowNanos) {
            return test(nowNanos) ? 0 : Long.MAX_VALUE / 2;
        }
    }

    /** What one or more reads of a client wait for. */
    public static final class Wait {
        private final Waiter waiter;
        private final long untilNanos;
        private long viewId;
        /** A position in that view, or the number of a marker. */
        private long awaited;
        private boolean over;

        private Wait(Waiter waiter, long viewId, long awaited, long untilNanos) {
            this.waiter = waiter;
            this.viewId = viewId;
            this.awaited = awaited;
            this.untilNanos = untilNanos;
        }

        public boolean isOver() {
            return over;
        }

        /** Ends the wait without a call to its waiter. */
        public void cancel() {
            over = true;
        }
    }

    /** As {@code StateMachine.hangsOnSessions}. */
    public interface ReadTest {
        boolean test(int opcode, byte[] record, int offset, int length, LongPredicate mayEnd);
    }

    /** Of a read that waits for a marker instead of a place in a view. */
    private static final long OUTSIDE = -1;

    private final LongSupplier clock;
    private final boolean local;
    private final Lease lease;
    private final TouchedPaths paths = new TouchedPaths();
    private final UnappliedWrites writes = new UnappliedWrites(payload -> paths.ofBatch(payload, this.ofWrites));
    private final TouchedPaths.Visitor ofWrites = new TouchedPaths.Visitor() {
        @Override
        public void path(int hash) {
            writes.touch(hash);
        }

        @Override
        public void subtree(int hash) {
            writes.touchSubtree(hash);
        }

        @Override
        public void everything() {
            writes.touchEverything();
        }

        @Override
        public void owner(long sessionId) {
            writes.touch(~Long.hashCode(sessionId));
        }

        @Override
        public void ephemerals(long sessionId) {
            writes.touch(Long.hashCode(sessionId));
            writes.touchSome();
        }
    };
    private final TouchedPaths.Visitor ofRead = new TouchedPaths.Visitor() {
        @Override
        public void path(int hash) {
            awaited = Math.max(awaited, writes.lastTouching(hash));
        }

        @Override
        public boolean needsAncestors() {
            return writes.touchesSubtrees();
        }

        @Override
        public void everything() {
            awaited = Math.max(awaited, writes.last());
        }
    };
    private final LongPredicate mayEnd = sessionId -> !writes.isApplied(writes.viewId(), writes.lastTouching(Long.hashCode(sessionId)));
    private List<Wait> waiting = new ArrayList<>();
    private List<Wait> looking = new ArrayList<>();
    private final Consumer<Runnable> marker;
    private final ReadTest hangsOnSessions;
    private long awaited;
    private boolean shared;
    /** In its view: no row goes out, so nothing is ever told. */
    private boolean alone;
    /** Whether another server has asked for slots. It may answer a write before this one has applied it. */
    private boolean followed;
    private boolean soleVoter;
    /** The last slot that a follower can have before this server has applied it. */
    private long lastFedAhead = Order.NONE;
    private boolean outside;
    private long markersSent;
    private long markersBack;
    /** Whether the last marker is still in this server, so that it will be ordered after all that anybody was told by now. */
    private boolean markerIsUnsent;
    /** Whether this server has left the view since the last look. No lease will come for the reads that waited in it. */
    private boolean leftView;
    private Runnable onLease;

    /**
     * @param clock monotonic, in nanoseconds
     * @param local reads are answered from whatever is applied
     * @param marker orders a request that does nothing, and runs what it is given when that is applied
     * @param hangsOnSessions whether the end of a session could change the answer to a read
     */
    public FreshReads(LongSupplier clock, boolean local, Lease lease, Consumer<Runnable> marker,
            ReadTest hangsOnSessions) {
        this.hangsOnSessions = hangsOnSessions;
        this.clock = clock;
        this.marker = marker;
        this.local = local;
        this.lease = lease;
    }

    /** Reads that never wait. */
    public static FreshReads none() {
        return new FreshReads(() -> 0, true, now -> true, then -> { },
                (opcode, record, offset, length, mayEnd) -> true);
    }

    // ---- for those who serve clients

    /**
     * What a local request that comes now must wait for; {@link #NOTHING}, or something for {@link #await}.
     *
     * @param wasLeased whether {@link #isLeased} has said yes since the request came: what anybody was told before that is here
     */
    public long awaitedBy(int opcode, byte[] record, int offset, int length, boolean wasLeased) {
        if (!(shared || outside) || !RequestType.of(opcode).readsNodes()) {
            return NOTHING;
        }
        if (outside) {
            return markerIsUnsent ? markersSent : markersSent + 1;
        }
        awaited = UnappliedWrites.UNTOUCHED;
        if (!writes.isEmpty()) {
            paths.ofRead(opcode, record, offset, length, ofRead);
            awaitSessionEnds(opcode, record, offset, length);
            // The view that the places belong to may not have begun, and may have more voters.
            boolean isSoleVoter = soleVoter && writes.hasBegun();
            awaited = isSoleVoter ? Math.min(awaited, lastFedAhead) : awaited;
        }
        return writes.isApplied(writes.viewId(), awaited) && (wasLeased || isLeased()) ? NOTHING : awaited;
    }

    /** Whether a slot that is not applied yet may end this session. */
    public boolean mayEnd(long sessionId) {
        return mayEnd.test(sessionId);
    }

    /** Whether a slot that is not applied yet may give this session another owner. */
    public boolean mayMove(long sessionId) {
        return !writes.isApplied(writes.viewId(), writes.lastTouching(~Long.hashCode(sessionId)));
    }

    /** Whether reads need a lease, and there is one now. The clock is asked: a process that was stopped must not go by the time before. */
    public boolean isLeased() {
        return shared && lease.test(clock.getAsLong());
    }

    /** Whether another server may have applied slots that this one has not, even in a view of its own. */
    public boolean isFollowed() {
        return followed;
    }

    /** Whether no view without this server can have been decided by now. Unlike {@link #isLeased}, whatever reads need. */
    public boolean isCertainlyMember() {
        return lease.test(clock.getAsLong());
    }

    /** How long ago that was last so; 0 if it is now. Unlike {@link #isCertainlyMember}, this asks for no lease. */
    public long uncertainNanos() {
        return lease.uncertainNanos(clock.getAsLong());
    }

    /** Keeps asking for a lease, and runs {@code task} once there is one. It replaces an earlier task. */
    public void whenLeased(Runnable task) {
        onLease = task;
    }

    /** The state can say whether they matter to a read only if nothing else is about to change what that looks at. */
    private void awaitSessionEnds(int opcode, byte[] record, int offset, int length) {
        long lastEnd = writes.lastTouchingSome();
        if (!writes.isApplied(writes.viewId(), lastEnd)
                && (!writes.isApplied(writes.viewId(), awaited) || hangsOnSessions.test(opcode, record, offset, length, mayEnd))) {
            awaited = Math.max(awaited, lastEnd);
        }
    }

    /**
     * Begins a wait for what {@link #awaitedBy} has just returned.
     *
     * @param earlier a wait of the same client, or null. It is returned if it covers this read too.
     */
    public Wait await(long awaitedPlace, Wait earlier, Waiter waiter, long patienceMillis) {
        long viewId = outside ? OUTSIDE : writes.viewId();
        if (earlier != null && !earlier.over && earlier.viewId == viewId && earlier.awaited >= awaitedPlace) {
            return earlier;
        }
        Wait wait = new Wait(waiter, viewId, outside ? unsentMarker() : awaitedPlace, clock.getAsLong() + patienceMillis * 1_000_000);
        waiting.add(wait);
        return wait;
    }

    /** Returns the number of a marker that has not left this server yet, and submits one if there is none. */
    private long unsentMarker() {
        if (!markerIsUnsent) {
            markerIsUnsent = true;
            long number = ++markersSent;
            marker.accept(() -> markersBack = Math.max(markersBack, number));
        }
        return markersSent;
    }

    // ---- for the replica

    /** These slots were given to the log. */
    public void received(List<Effect> slots) {
        writes.received(slots);
        if (alone) {
            writes.toldAll();
        }
    }

    /** The others hear what this server has secured. */
    public void told(Row row) {
        writes.told(row);
    }

    /** Clients are served before all that is stable is applied here: whoever follows this server may have it already. */
    public void servedBehind(Position lastStable) {
        writes.toldAll();
        lastFedAhead = lastStable.viewId() == writes.viewId() ? Order.of(lastStable) : Order.NONE;
    }

    public void applied(Position position) {
        writes.applied(position);
    }

    /** Another server, such as an observer, asks to follow this one. */
    public void followRequested() {
        followed = true;
        shared |= soleVoter && !local;
    }

    /** A view begins here. Where there is no other voter and no follower, nobody else answers anything. */
    void viewBegan(ViewRecord view) {
        writes.viewBegan(view.viewId());
        alone = view.members().size() == 1;
        if (alone) {
            writes.toldAll();
        }
        soleVoter = view.voters().size() == 1;
        lastFedAhead = Order.NONE;
        shared = !local && (!soleVoter || followed);
    }

    /**
     * No write waits for a standby or a guest, so it cannot know what it lacks: each read goes behind a marker through the order. So
     * do the reads that were waiting in the view, and those that it holds while it is cut off.
     */
    void roleChanged(Role role) {
        if ((role.servesClients() || role.isInView()) && outside != (role.readsBehindMarker() && !local)) {
            outside = !outside;
            leftView |= outside;
            markerIsUnsent = false;
        }
    }

    /** Out of every view. The clients are dropped. */
    void left() {
        shared = false;
        outside = false;
        markersBack = markersSent; // those under way never come back
        markerIsUnsent = false;
        leftView = false;
        waiting.clear();
    }

    /**
     * Something may have been applied, or heard, or time has passed: ends the waits that are over. It must also be called right
     * before a batch leaves this server, because later reads cannot share a marker in that batch.
     */
    public void look() {
        if (leftView) {
            leftView = false;
            moveWaitsBehindMarker();
        }
        if (!waiting.isEmpty()) {
            endWaits();
        }
        if (onLease != null && isCertainlyMember()) {
            Runnable task = onLease;
            onLease = null;
            task.run();
        }
        markerIsUnsent = false;
    }

    private void moveWaitsBehindMarker() {
        for (Wait wait : waiting) {
            if (!wait.over && wait.viewId != OUTSIDE) {
                wait.viewId = OUTSIDE;
                wait.awaited = unsentMarker();
            }
        }
    }

    private void endWaits() {
        List<Wait> looked = waiting;
        waiting = looking;
        looking = looked;
        long now = clock.getAsLong();
        boolean leased = lease.test(now);
        // The waits are sorted out first: a waiter may take in new reads, which must not share a wait whose lease check is past.
        int ended = 0;
        for (int i = 0; i < looked.size(); i++) {
            Wait wait = looked.get(i);
            if (wait.over) {
                continue;
            }
            wait.over = wait.viewId == OUTSIDE ? wait.awaited <= markersBack : leased && writes.isApplied(wait.viewId, wait.awaited);
            // A read that waits for a commit would wait as long at any other server.
            if (wait.over || now - wait.untilNanos > 0 && !leased && wait.viewId != OUTSIDE) {
                looked.set(ended++, wait);
            } else {
                waiting.add(wait);
            }
        }
        for (int i = 0; i < ended; i++) {
            Wait wait = looked.get(i);
            if (wait.over) {
                wait.waiter.ready();
            } else {
                wait.waiter.timedOut();
            }
        }
        looked.clear();
    }
}
