package org.lockstep.frontend.handover;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.state.acl.Identities;

/**
 * What the next process must know about a client whose handshake has been answered.
 *
 * @param lastZxid the client has been sent all events up to this one, and nothing newer
 * @param flags see {@code Connection.flags}
 * @param watches a setWatches2 record at that zxid; empty if it has no watches
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeptClient(KeptSession session, long lastZxid, int flags, Identities identities, byte[] watches) {
    public KeptClient withoutWatches() {
        return new KeptClient(session, lastZxid, flags, identities, new byte[0]);
    }
}
