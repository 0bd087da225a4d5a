package org.lockstep.replica.disk;

import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.state.machine.StateMachine;

/**
 * Compacts the store between checkpoints, one short step at a time. Every step makes room for more writes, so a store
 * that cannot keep up slows them evenly instead of stopping them for seconds. On the main event loop.
 */
@NullMarked
final class Compactor {
    private final Executor loop;
    private final Executor thread;
    private final CheckpointStore store;
    private final Runnable roomMade;
    private final FatalHandler fatal;
    private long backlog;
    private boolean running;
    private boolean ended;

    /** @param thread the one that writes checkpoints, in the order in which it gets its tasks */
    Compactor(Executor loop, Executor thread, CheckpointStore store, Runnable roomMade, FatalHandler fatal) {
        this.loop = loop;
        this.thread = thread;
        this.store = store;
        this.roomMade = roomMade;
        this.fatal = fatal;
    }

    /** An update counts for no more than it did on the heap, so the end of a checkpoint never takes room away. */
    long backlogBytes() {
        return backlog * StateMachine.MIN_CHANGE_BYTES;
    }

    /** Reads the store's backlog, and works it off. Call this after each checkpoint, and now and then without one. */
    void resume() {
        backlog = store.compactionBacklog();
        if (!running && !ended && store.isCompactionDue()) {
            running = true;
            thread.execute(this::step);
        }
    }

    /** No further step begins. */
    void end() {
        ended = true;
    }

    private void step() {
        try {
            store.compact();
            loop.execute(this::stepDone);
        } catch (Throwable e) {
            fatal.onFatal("compacting the state failed", e);
        }
    }

    private void stepDone() {
        running = false;
        resume();
        roomMade.run();
    }
}
