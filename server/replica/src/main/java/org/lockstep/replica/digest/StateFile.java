package org.lockstep.replica.digest;

import org.jspecify.annotations.NullMarked;

/** The stored state, as the comparison of digests uses it. Called on the main event loop. */
@NullMarked
public interface StateFile {
    /**
     * Starts a full check. If pages and checksums are valid, {@link DigestCheck#onFileChecked} and then {@code done}
     * run on the main event loop. Otherwise the replica fails.
     */
    void check(Runnable done);

    /** Fails the replica, because a check has found that the znodes do not match their digest. */
    void rejectContent();
}
