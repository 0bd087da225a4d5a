package org.lockstep.replica.catchup;

import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/** What a server outside the view asks before it stores any of the log. On the main event loop. */
@NullMarked
public interface CatchUpSpace {
    /**
     * Whether to take this much more of the log now. A feed that is skipped comes again.
     *
     * @param unwrittenBytes what was taken before, and still waits for the disk
     */
    boolean admitsFeed(long bytes, long unwrittenBytes);

    /** Whether to ask for the base of a view. Its size is unknown until it has arrived. */
    boolean mayFetchBase();

    /** A base begins to arrive. The result says whether to take it, given its size so far. */
    LongPredicate beginBase();
}
