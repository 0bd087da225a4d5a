package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/**
 * How far a disk has come, in whichever view. It tells restored disks from intact ones, and which is the newest.
 *
 * @param installedViewId the last view that it has installed, even if that log is of no use now; 0 for none
 * @param stable its state, with the copy of the log that continues the state
 */
@NullMarked
public record Extent(long installedViewId, AppliedSlots stable) {
    /** With only the last slot, which is all that a disk records below feature level 8. */
    public Extent(long installedViewId, Position last, boolean endsView) {
        this(installedViewId, AppliedSlots.at(last).withEndsView(endsView));
    }
}
