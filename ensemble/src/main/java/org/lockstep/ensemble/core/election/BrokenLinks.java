package org.lockstep.ensemble.core.election;

import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * Chooses which end of a broken link leaves the view. If each end had the other removed, both would go, or the view
 * would change twice. So all members choose alike, from what the rows say about who hears whom.
 */
@NullMarked
final class BrokenLinks {
    private final ActiveView view;
    private final int ranks;
    private final long failureTimeoutNanos;
    private final IntToLongFunction silenceNanos;

    /** @param silenceNanos for how long the member with a rank has sent no heartbeat */
    BrokenLinks(ActiveView view, long failureTimeoutNanos, IntToLongFunction silenceNanos) {
        this.view = view;
        this.failureTimeoutNanos = failureTimeoutNanos;
        this.silenceNanos = silenceNanos;
        ranks = view.record().members().size();
    }

    /** Whether others reach that member, and this one would leave if their link were broken. */
    boolean winsAgainstThis(int rank) {
        return countLinks(rank, view.me()) > 0 && loses(view.me(), rank);
    }

    /** The end with fewer working links leaves, or else the one with the higher rank. */
    private boolean loses(int one, int other) {
        int difference = countLinks(one, other) - countLinks(other, one);
        return difference < 0 || difference == 0 && one > other;
    }

    /** With how many members {@code rank} has a link that works both ways, as far as this member can tell. */
    private int countLinks(int rank, int except) {
        int count = 0;
        for (int other = 0; other < ranks; other++) {
            boolean isHeard = other == view.me()
                    ? isHeardHere(rank)
                    : isHeardHere(other) && view.table().hears(other, rank);
            // The row of a silent member is out of date.
            boolean hears = !isHeardHere(rank) || view.table().hears(rank, other);
            count += other != rank && other != except && isHeard && hears ? 1 : 0;
        }
        return count;
    }

    private boolean isHeardHere(int rank) {
        return silenceNanos.applyAsLong(rank) <= failureTimeoutNanos;
    }
}
