package org.lockstep.ensemble.core;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Keeps a transport from connecting an ensemble with a copy of itself. Its answers may change over time. */
@NullMarked
public interface PeerFilter {
    PeerFilter NONE = listed -> listed;

    /** Where these servers may be dialed. A server that is left out can still connect by itself. */
    List<PeerAddress> dialable(List<PeerAddress> listed);

    /** Whether {@link #isCopy} can be true, so that a connection has to wait for the peer's settings. */
    default boolean detectsCopies() {
        return false;
    }

    /** Whether a server that announces these settings is configured for other hosts than this ensemble's. */
    default boolean isCopy(int serverId, ServerSettings announced) {
        return false;
    }
}
