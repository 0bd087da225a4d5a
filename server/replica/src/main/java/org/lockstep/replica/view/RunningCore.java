package org.lockstep.replica.view;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.FollowedCopy;

/** The protocol core of whichever incarnation runs now, for the parts that outlive it. On the main event loop. */
@NullMarked
public interface RunningCore {
    EnsembleMember core();

    /** What the incarnation has stored of the log while it was outside the view. */
    FollowedCopy followed();

    void scheduleTurn();

    /** Asks for an fsync up to {@code applied}. */
    void requestFlush(Position applied);

    /** Payload bytes that are stable and not applied. */
    long stableBytes();

    /** Whether the core has left the view or joined it, and the applied role has not followed yet. */
    boolean isInTransition();

    /** Whether no incarnation follows, so that no more background work may start. */
    boolean isStopping();

    /** Timers must check this, because they run until the loop ends, which is after the threads that they need. */
    boolean isRunning();
}
