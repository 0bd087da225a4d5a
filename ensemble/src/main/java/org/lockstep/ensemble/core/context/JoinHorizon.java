package org.lockstep.ensemble.core.context;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;

/**
 * The log position that a server must have reached to join the view, or to count as a spare. Writes stop while a joiner
 * stores what it lacks, so the horizon trails this member's deliveries by a number of bytes, not by a time. A request
 * to join cannot show this by itself: heavy writes outdate it long before it expires.
 */
@NullMarked
public final class JoinHorizon {
    /**
     * A follower that keeps up can lack one window in its feeder's memory and one in flight, and reports once per
     * window. The fourth is a margin.
     */
    private static final int WINDOWS = 4;

    private final long windowBytes;

    /** Where each of the windows after the horizon ends. */
    private final ArrayDeque<Position> windowEnds = new ArrayDeque<>();

    private long bytesInWindow;
    private Position horizon = Position.START;

    JoinHorizon(long windowBytes) {
        this.windowBytes = windowBytes;
    }

    /** This member has delivered {@code slot}. */
    public void delivered(Slot slot) {
        bytesInWindow += slot.payload().length + LogRange.ENTRY_BYTES;
        if (bytesInWindow >= windowBytes) {
            bytesInWindow = 0;
            windowEnds.add(slot.position());
            if (windowEnds.size() > WINDOWS) {
                horizon = windowEnds.remove();
            }
        }
    }

    /** @param applied null if the server did not say, in which case its own judgement counts */
    boolean isReachedBy(@Nullable Position applied) {
        return applied == null || applied.compareTo(horizon) >= 0;
    }
}
