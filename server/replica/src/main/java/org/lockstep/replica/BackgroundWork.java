package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.catchup.CatchUpReports;
import org.lockstep.replica.digest.DigestCheck;

/**
 * Starts checkpoints, digest comparisons, catch-up reports and postponed fsyncs, and resumes what waited for them.
 * On the main event loop. Timers run until that loop ends, which is after the threads that they need, so each checks
 * for a shutdown.
 */
@NullMarked
final class BackgroundWork {
    private final ReplicaParts parts;
    private boolean comparisonDue;

    BackgroundWork(ReplicaParts parts) {
        this.parts = parts;
    }

    void startTimers() {
        parts.loop.repeat(parts.fatal.guard("checkpoint timer", this::checkpoint), parts.options.checkpointMillis());
        parts.loop.repeat(parts.fatal.guard("digest timer", this::compareDigests), DigestCheck.INTERVAL_MILLIS);
        parts.loop.repeat(parts.fatal.guard("catch-up timer", this::paceCatchUp), CatchUpReports.INTERVAL_MILLIS);
    }

    private void paceCatchUp() {
        parts.pacing.tick();
        if (isRunning()) {
            parts.catchUpReports.tick(
                    parts.role.get().servesClients(),
                    parts.core().status().isVoterFarBehind(),
                    parts.resources::otherServerIds);
        }
    }

    /** Begins a checkpoint as soon as no slot is half applied, unless one is under way. */
    void checkpoint() {
        if (parts.applier.isInSlot()) {
            parts.requests.whenWhole(this::checkpoint);
        } else if (!parts.shutdown.isStopping()) {
            parts.medium.checkpoint(parts.applier.applied());
        }
    }

    private void compareDigests() {
        if (!comparisonDue) {
            comparisonDue = true;
            parts.requests.whenWhole(() -> {
                comparisonDue = false;
                if (isRunning()) {
                    parts.digests.tick(parts.applier.applied());
                }
            });
        }
    }

    void startPostponedBarrier() {
        parts.barriers.postponedFsyncStarts();
        if (isRunning()) {
            parts.incarnation().barrier(parts.applier.applied());
            parts.incarnation().scheduleTurn();
        }
    }

    /** A flush or checkpoint has ended. Starts the next, because no delivery would while slots are held back. */
    void roomMade() {
        if (!parts.shutdown.isStopping()) {
            parts.medium.workOff(parts.applier.applied());
        }
        if (isRunning() && parts.followed().isBehind()) {
            parts.followed().flush();
        }
        if (parts.applyEffects.awaitsCheckpoint()) {
            parts.incarnation().scheduleTurn();
        }
        parts.replay.goOn();
        parts.requests.roomMade();
    }

    /** The slot that {@link HeldRequest} held back may be applied. */
    void requestReleased() {
        parts.replay.goOn();
        parts.incarnation().scheduleTurn();
    }

    private boolean isRunning() {
        return !parts.shutdown.isStopping() && !parts.incarnation().isOver();
    }
}
