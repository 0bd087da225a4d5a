package org.lockstep.replica.catchup;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;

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

    /** A base begins to arrive. */
    Base beginBase();

    /** One attempt to store a base. */
    interface Base {
        /** Whether to store these parts too. After a no, the rest is only passed here to be measured. */
        boolean admits(List<LogRange> parts);

        /** The space that is left beside all that was admitted. */
        long spareBytes();

        /**
         * The log has taken this many more bytes of the base.
         *
         * @param grownBytes by how much its file has grown for them
         * @param reusableBytes the free space inside that file now, such as that of an earlier attempt
         */
        void stored(long bytes, long grownBytes, long reusableBytes);

        /** No more parts will come. A refusal takes effect now, when its size is known. */
        void ended();
    }
}
