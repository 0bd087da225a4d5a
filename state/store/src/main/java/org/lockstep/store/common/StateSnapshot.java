package org.lockstep.store.common;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;

/**
 * An unchanging view of one checkpoint, for one thread. It keeps disk space from being reused, so it is aborted at its
 * limit; every method then throws {@link IllegalStateException}.
 */
@NullMarked
public interface StateSnapshot extends StateBase, AutoCloseable {
    /** The mark of the checkpoint; null before the first. */
    byte @Nullable [] mark();

    /**
     * The next children of {@code path}, by their paths; empty after the last.
     *
     * @param after the path of the last child of the previous call; null to start
     * @param bytesMax about how much to read
     */
    Map<String, Node> children(String path, @Nullable String after, int bytesMax);

    @Override
    void close();
}
