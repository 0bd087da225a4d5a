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

    /** A feed or a base that did not fit. */
    record Refusal(long bytes, boolean isBase, boolean wasLastResort) {
        static final Refusal NONE = new Refusal(0, false, false);
    }
}
