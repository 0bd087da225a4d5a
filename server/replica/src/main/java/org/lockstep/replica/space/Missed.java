package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/**
 * What a server outside the view knows about the size of the writes that it has missed.
 *
 * @param growthBytes the announced growth of the state, less the space that only znodes can use
 * @param dataBytes the announced growth of paths and data, which the log must hold too
 * @param refusal the last one in the current view. It lapses with its view, whose base may never be needed
 */
@NullMarked
record Missed(long growthBytes, long dataBytes, Refusal refusal) {
    static final Missed NOTHING = new Missed(0, 0, Refusal.NONE);

    /** What did not fit. */
    sealed interface Refusal {
        Refusal NONE = new Feed(0);
    }

    record Feed(long bytes) implements Refusal {}

    /**
     * @param logBytes by how much the log must still grow for it
     * @param peakBytes the most that its znodes take at any one time
     */
    record Base(long bytes, long logBytes, long peakBytes) implements Refusal {}
}
