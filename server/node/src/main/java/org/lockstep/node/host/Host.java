package org.lockstep.node.host;

import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.server.config.EnsembleConfig;

/** The process that a node runs in. It outlives the node's reopenings. Called from any thread. */
@NullMarked
public interface Host extends FatalHandler {
    /** Read again at each opening. */
    NodeOptions options();

    MembershipFiles files();

    /**
     * Prepares one opening of the node.
     *
     * @param closer takes whatever must be closed when that opening ends
     */
    Platform open(Closer closer);

    /** The node is about to close its storage in order to open it again. */
    default void beforeReopening() {}

    /** Whether an opening has failed because files were deleted meanwhile, which the next one gets back. */
    default boolean hasFilesToRestore() {
        return false;
    }

    /** The servers that belong to the ensemble have changed. */
    void ensembleChanged(EnsembleConfig ensemble);

    /** The start need not wait any longer: there is a view, or it depends on other servers. May be called again. */
    void ready();

    /** Runs {@code reopen} on another thread, while the node is neither starting nor closing. Returns at once. */
    void runExclusively(Runnable reopen);

    /** A resource could not be closed. The remaining ones are closed if this returns. */
    void closeFailed(Exception cause);
}
