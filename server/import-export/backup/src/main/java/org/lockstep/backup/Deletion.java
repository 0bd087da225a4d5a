package org.lockstep.backup;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes in a subtree that belong together.
 *
 * @param parts the first and the largest few, in the order in which they began
 * @param partCount how many there are in all
 * @param isComplete whether the top of the subtree was deleted too
 * @param laterWrites how many of the deleted znodes were created or changed after the deletion began
 */
@NullMarked
record Deletion(List<Part> parts, int partCount, long znodes, long endMillis, boolean isComplete, long laterWrites) {
    /**
     * The first of a series of deletes by one session.
     *
     * @param backup the state file from which the moment before it can be restored
     * @param description who deleted what
     */
    record Start(Path backup, long zxid, long timeMillis, String description) {}

    /** A series of deletes by one session. */
    record Part(Start start, long znodes) {}

    Start start() {
        return parts.get(0).start();
    }

    Start startOfLargestPart() {
        return Collections.max(parts, Comparator.comparingLong(Part::znodes)).start();
    }
}
