package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/**
 * What a server outside the view may store until the next tick.
 *
 * @param isLastResort whether writes wait for this server, so that it tries a base that probably fits
 * @param growthBytes must fit before anything is stored
 */
@NullMarked
record Allowance(Floor floor, boolean isLastResort, long growthBytes) {
    static final Allowance USUAL = new Allowance(Floor.QUARTER_OF_RESERVE, false, 0);

    /** What must stay free. */
    enum Floor {
        QUARTER_OF_RESERVE,
        /** Just enough to keep running and voting. */
        VOTE
    }

    /** Negative if the server has already stored more. */
    long availableBytes(FreeSpace space) {
        return floor == Floor.VOTE ? space.usableBytes() : space.spareBytes();
    }
}
