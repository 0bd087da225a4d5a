package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;

/** Stops a replica: first {@link #leave} if the stop is planned, then {@link #stop}. */
@NullMarked
public final class ReplicaShutdown {
    private final ReplicaParts parts;
    private boolean stopping;

    ReplicaShutdown(ReplicaParts parts) {
        this.parts = parts;
    }

    /**
     * Leaves the view, if it can do without this server. Requests in flight then complete through another member. On
     * the main event loop.
     *
     * @param done runs once: when this server has left, cannot leave, or has waited for too long
     */
    public void leave(Runnable done) {
        parts.departure.begin(!parts.incarnation().isOver() && parts.core().leave(), done);
        parts.incarnation().scheduleTurn();
    }

    /**
     * Appends what was submitted, applies what becomes stable, writes a last checkpoint, and ends the threads.
     * To be called from outside the event loop, after the client port has closed.
     */
    public void stop() throws InterruptedException {
        onLoop(() -> {
            parts.incarnation().turnToTheEnd();
            parts.log.stopGathering();
            stopping = true;
        });
        parts.log.settle();
        onLoop(() -> {
            parts.incarnation().turnToTheEnd();
            parts.incarnation().end();
            parts.replay.end();
            parts.log.dropHeldBack();
            parts.medium.end();
        });
        // A restart after a power loss keeps only the stable prefix, and the state must not be ahead of that.
        Position end = parts.applier.applied();
        parts.log.execute(log -> log.flush(end.viewId(), end.index() < 0 ? Order.NONE : Order.of(end)));
        boolean logIsWhole = parts.log.close();
        parts.medium.stop();
        // Otherwise the state could get ahead of the log, or hold half a slot.
        if (logIsWhole && !parts.fatal.hasFailed() && !parts.applier.isInSlot()) {
            onLoop(() -> parts.medium.writeLast(parts.applier.applied()));
        }
    }

    private void onLoop(Runnable task) {
        parts.loop.runAndWait(parts.fatal.guard("shutdown", task));
    }

    /** After a fatal error. */
    void abandon() {
        stopping = true;
        parts.incarnations.abandon();
    }

    /** Whether no more background work may start. */
    boolean isStopping() {
        return stopping;
    }
}
