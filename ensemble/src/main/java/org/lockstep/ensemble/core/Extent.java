package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/**
 * How far a disk has come, in whichever view. It tells restored disks from intact ones, and which is the newest.
 *
 * @param installedViewId the last view that it has installed, even if that log is of no use now; 0 for none
 * @param stable the end of its state, or of the copy of the log that continues the state
 * @param endsView whether the state has begun a later view, so that it can apply no more slots of this one
 */
@NullMarked
public record Extent(long installedViewId, Position stable, boolean endsView) {}
