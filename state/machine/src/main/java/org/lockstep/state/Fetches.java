package org.lockstep.state;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells which reads of a {@link StateBase} would wait for the disk, without waiting itself. Each method returns null if
 * the data is in memory, and otherwise a <em>fetch</em>: a task that brings it there.
 *
 * <p>The methods belong to the state machine's thread. A fetch may run on any thread, at any time or never. It changes
 * no result and throws nothing: if the data cannot be read, the read that follows reports that. Paths must be valid.
 */
@NullMarked
public interface Fetches {
    /** For a base that is in memory, or cannot tell. */
    Fetches NONE = new Fetches() {};

    /** False if the other methods are not worth calling at the moment. Cheap enough to ask for every request. */
    default boolean mayBeNeeded() {
        return false;
    }

    /** For one znode with its data, or for finding that there is none. */
    default @Nullable Runnable ofZnode(String path) {
        return null;
    }

    /** For a znode and the names of its children. */
    default @Nullable Runnable ofChildren(String path) {
        return null;
    }

    /** For a znode and up to {@code maxDescendants} below it. */
    default @Nullable Runnable ofSubtree(String path, int maxDescendants) {
        return null;
    }
}
