package org.lockstep.store.common;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.IncomingState;

/** A copy of another state that is stored beside this server's own. Only a complete one outlasts its process. */
@NullMarked
public interface ReceivedState extends IncomingState {
    /** Atomically and durably replaces this server's state, which must be closed. Closes this object. */
    void activate();
}
