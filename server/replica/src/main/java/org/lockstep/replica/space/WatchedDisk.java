package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/** The disk of a server's state and log, as its low-disk policy sees it. No method may wait for the disk. */
@NullMarked
public interface WatchedDisk {
    /** The latest measurement, which is a new object each time that the disk is measured. Called before each write. */
    FreeSpace freeSpace();

    /** Whether so little is left that no log can be kept for absent servers. */
    boolean isScarce();

    /** @param listener runs on any thread when {@link FreeSpace#level} has changed */
    void setLevelListener(Runnable listener);

    /** Called for each change. The first use is {@link ReserveFileUse#KEEP}. */
    void setReserveFileUse(ReserveFileUse use);
}
