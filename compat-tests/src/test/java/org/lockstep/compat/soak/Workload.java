package org.lockstep.compat.soak;

/** An application whose clients live through the whole soak. It remembers only a bounded amount. */
interface Workload extends AutoCloseable {
    /** Does a little work. Returns whether that succeeded, and throws an {@link AssertionError} on a violation. */
    boolean step() throws Exception;

    /** Compares what its clients know with the tree, while the ensemble is whole and no workload takes steps. */
    default void check() throws Exception {}

    @Override
    default void close() {}
}
