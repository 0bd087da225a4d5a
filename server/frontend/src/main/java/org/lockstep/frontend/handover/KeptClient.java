package org.lockstep.frontend.handover;

import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.state.acl.DigestAuth;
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
    private static final Set<String> SELF_PROVING_SCHEMES = Set.of("ip", DigestAuth.SCHEME);

    /**
     * Whether these identities hold under any configuration. The others came from a password file, a provider or the
     * list of super users, which the next process may judge differently, so their client must log in again. Both
     * processes check this, because the other one may be of another release.
     */
    static boolean canKeep(Identities identities) {
        return identities.ids().stream().allMatch(id -> SELF_PROVING_SCHEMES.contains(id.scheme()));
    }

    public KeptClient withoutWatches() {
        return new KeptClient(session, lastZxid, flags, identities, new byte[0]);
    }
}
