package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.disk.Checkpointer;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;

/** Stops a replica: first {@link #leave} if the stop is planned, then {@link #stop}. */
@NullMarked
public final class ReplicaShutdown {
    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final Departure departure;
    private final LogSide log;
    private final Applier applier;
    private final Replay replay;
    private final Checkpointer checkpointer;
    private final FailStop fatal;

    ReplicaShutdown(
            MainLoop loop,
            CurrentIncarnation current,
            Departure departure,
            LogSide log,
            Applier applier,
            Replay replay,
            Checkpointer checkpointer,
            FailStop fatal) {
        this.loop = loop;
        this.current = current;
        this.departure = departure;
        this.log = log;
        this.applier = applier;
        this.replay = replay;
        this.checkpointer = checkpointer;
        this.fatal = fatal;
    }

    /**
     * Leaves the view, if it can do without this server. Requests in flight then complete through another member. On
     * the main event loop.
     *
     * @param done runs once: when this server has left, cannot leave, or has waited for too long
     */
    public void leave(Runnable done) {
        departure.begin(!current.get().isOver() && current.core().leave(), done);
        current.scheduleTurn();
    }

    /**
     * Appends what was submitted, applies what becomes stable, writes a last checkpoint, and ends the threads.
     * To be called from outside the event loop, after the client port has closed.
     */
    public void stop() throws InterruptedException {
        onLoop(() -> {
            current.get().turnToTheEnd();
            log.stopGathering();
            current.setStopping();
        });
        log.settle();
        onLoop(() -> {
            current.get().turnToTheEnd();
            current.get().end();
            replay.end();
            log.dropHeldBack();
            checkpointer.end();
        });
        // A restart after a power loss keeps only the stable prefix, and the state must not be ahead of that.
        Position end = applier.applied();
        log.execute(stored -> stored.flush(end.viewId(), end.index() < 0 ? Order.NONE : Order.of(end)));
        boolean logIsWhole = log.close();
        checkpointer.stop();
        // Otherwise the state could get ahead of the log, or hold half a slot.
        if (logIsWhole && !fatal.hasFailed() && !applier.isInSlot()) {
            onLoop(() -> checkpointer.writeLast(applier.applied()));
        }
    }

    private void onLoop(Runnable task) {
        loop.runAndWait(fatal.guard("shutdown", task));
    }
}
