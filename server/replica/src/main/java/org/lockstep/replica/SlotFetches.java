package org.lockstep.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.machine.StateMachine;

/**
 * Has other threads read what stable slots will need from the disk, and says which slots still wait for that. Waiting
 * changes no result, so servers may differ in it. On the main event loop.
 */
@NullMarked
final class SlotFetches {
    /** A few milliseconds. Planning must keep up with the slots that one iteration of the loop can bring. */
    private static final int STEPS_PER_TURN = 4096;

    private final StateMachine state;
    private final FetchQueue queue;
    private final Runnable ready;
    /** In the order of the log. */
    private final Deque<Slot> waiting = new ArrayDeque<>();

    private boolean adding;
    private boolean closed;

    /** @param ready runs when the oldest slot that waited no longer does, unless that happens within {@link #add} */
    SlotFetches(MainLoop loop, StateMachine state, FetchQueue.Readers readers, Runnable ready) {
        this.state = state;
        this.queue = new FetchQueue(readers, DiskReaders.THREADS, STEPS_PER_TURN, task -> loop.schedule(task, 0));
        this.ready = ready;
    }

    /** Begins to fetch for the next slot of the log. */
    void add(Slot slot) {
        if (!closed && state.mayNeedFetches()) {
            waiting.add(slot);
            adding = true;
            queue.addLazily(() -> state.newFetchPlan().ofSlot(slot.payload()), () -> fetched(slot));
            adding = false;
        }
    }

    private void fetched(Slot slot) {
        boolean wasOldest = holds(slot);
        waiting.remove(slot);
        if (wasOldest && !adding) {
            ready.run();
        }
    }

    /** Whether this slot waits for the disk. Those before it must not. */
    boolean holds(Slot slot) {
        return slot.equals(waiting.peek());
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** From now on no slot waits. */
    void close() {
        closed = true;
        waiting.clear();
        queue.close();
    }
}
