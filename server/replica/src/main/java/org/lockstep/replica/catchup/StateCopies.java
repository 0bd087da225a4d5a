package org.lockstep.replica.catchup;

import org.lockstep.state.IncomingState;
import org.lockstep.state.OutgoingState;

/** Where a whole state that travels comes from, and where it goes. */
public interface StateCopies {
    /** The last checkpoint of the state, to be copied to another server; null when there is none. On the main event loop. */
    OutgoingState exportState(int chunkBytes, long growthBytesMax);

    /**
     * Begins to take the state that {@code header} names, in place of any that was begun. On any thread.
     *
     * @param featureLevel that of the newest decided view, which this server may not have stored yet
     */
    IncomingState importState(byte[] header, int featureLevel);

    /** Deletes a state that was taken and is not wanted. On the thread that has written it. */
    void discardImport();
}
