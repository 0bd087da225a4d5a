package org.lockstep.wire.door;

import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The answer to a four-letter word. */
@NullMarked
public sealed interface WordAnswer {
    /** An answer that is sent at once. */
    record Text(String text) implements WordAnswer {}

    /**
     * An answer that may be too large for memory. It waits for earlier listings, and is produced as fast as the client
     * reads.
     *
     * @param lines called on the event loop when the listing's turn has come. The lines include their line feeds.
     */
    record Listing(Supplier<Iterator<String>> lines) implements WordAnswer {}
}
