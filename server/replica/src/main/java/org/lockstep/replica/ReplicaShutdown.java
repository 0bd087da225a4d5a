package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.disk.Checkpointer;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.replay.Replay;
import org.lockstep.replica.view.Departure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a replica: first {@link #leave} if the stop is planned, then {@link #stop}. */
@NullMarked
public final class ReplicaShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaShutdown.class);

    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final Departure departure;
    private final LogSide log;
    private final Applier applier;
    private final Replay replay;
    private final Checkpointer checkpointer;
    private final FailStop fatal;
    private @Nullable MemberId closingMember;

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
            closingMember = needsClosingMark(current.core()) ? current.core().self() : null;
        });
        // A restart after a power loss keeps only the stable prefix, and the state must not be ahead of that.
        Position end = applier.applied();
        log.execute(stored -> {
            stored.flush(end.viewId(), end.index() < 0 ? Order.NONE : Order.of(end));
            markClosed(stored);
        });
        boolean logIsWhole = log.close();
        checkpointer.stop();
        // Otherwise the state could get ahead of the log, or hold half a slot.
        if (logIsWhole && !fatal.hasFailed() && !applier.isInSlot()) {
            onLoop(() -> checkpointer.writeLast(applier.applied()));
        }
    }

    /** A restart does not need the log of a server that has left the view, and a sole voter waits for nobody. */
    private static boolean needsClosingMark(EnsembleMember core) {
        ViewRecord decided = core.status().decided();
        return decided != null && decided.rankOf(core.self()) >= 0 && decided.majority() > 1;
    }

    /** Lets a full-cluster restart trust this log without waiting for a second one. A failure costs only that wait. */
    private void markClosed(MemberLog stored) {
        if (closingMember == null || fatal.hasFailed()) {
            return;
        }
        try {
            stored.markClosed(closingMember);
        } catch (LogFailedException e) {
            LOG.warn("Could not record the orderly stop; a full-cluster restart may wait longer: {}", e.getMessage());
        }
    }

    private void onLoop(Runnable task) {
        loop.runAndWait(fatal.guard("shutdown", task));
    }
}
