package org.lockstep.ensemble.core;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Keeps a transport from connecting an ensemble with a copy of itself. Its answers may change over time. */
@NullMarked
public interface PeerFilter {
    PeerFilter NONE = listed -> listed;

    /** Where these servers may be dialed. A server that is left out can still connect by itself. */
    List<PeerAddress> dialable(List<PeerAddress> listed);
}
