package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/** What a running server does with its file {@code lockstep.reserve}. */
@NullMarked
public enum ReserveFileUse {
    /** Leave it as it is. A server that does not serve may need the free space for a copy of the state. */
    KEEP,
    /** Restore it, as far as the disk has space to spare. */
    GROW,
    /** Give up most of it, in order to catch up. */
    RELEASE
}
