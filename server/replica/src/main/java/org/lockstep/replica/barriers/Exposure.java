package org.lockstep.replica.barriers;

import org.jspecify.annotations.NullMarked;

/**
 * An upper bound on the acknowledged writes that a power loss of all servers would lose now.
 *
 * @param writes how many there are
 * @param ageMillis the age of the oldest, rounded up; 0 without any
 */
@NullMarked
public record Exposure(long writes, long ageMillis) {
    /** Every acknowledged write is on disk. */
    public static final Exposure NONE = new Exposure(0, 0);
}
