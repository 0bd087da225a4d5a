package org.lockstep.state.watches;

import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the data watches a few at a time, because a copy of them all may not fit in the heap. The tables may change
 * between the calls. A watch that is set or removed meanwhile may or may not be listed.
 */
@NullMarked
public interface WatchCursor {
    /**
     * Passes the next watches, if any, with their session ids. Returns false, and passes nothing, when all are listed.
     */
    boolean advance(ObjLongConsumer<String> visitor);
}
