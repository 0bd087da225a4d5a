package org.lockstep.replica.catchup;

import java.util.List;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Transport;

/** The requests that no server survives, as far as who catches up must hear of them. On the main event loop. */
public interface LeftOutRequests {
    /** An incarnation begins, with these connections. */
    void begin(Transport connections, StateTransfers ofThisIncarnation);

    /** {@code slots} as they go to another server: with a mark on each request that it must not apply. */
    List<Slot> mark(List<Slot> slots);

    /** A server can be reached: its log may be an older copy, without the mark of what is left out of it. */
    void connected(int serverId);

    /** Another server says how far it got with a request. */
    void hear(MemberId from, BulkHead head);
}
