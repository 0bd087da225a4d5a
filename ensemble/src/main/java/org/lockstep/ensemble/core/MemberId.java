package org.lockstep.ensemble.core;

import java.util.Objects;
import java.util.UUID;

/**
 * Who a member is. A process restart is never the same member.
 *
 * @param serverId the server's number, {@code myid}; 1 for a single server
 * @param diskId drawn when the data directory was formatted; a replaced disk has another
 * @param incarnation drawn anew at each start
 */
public record MemberId(int serverId, UUID diskId, long incarnation) {
    /** Written out because every message needs it, and a record's own is slow until the JIT has optimized it. */
    @Override
    public boolean equals(Object other) {
        return other instanceof MemberId that && serverId == that.serverId && incarnation == that.incarnation
                && Objects.equals(diskId, that.diskId);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * serverId + Objects.hashCode(diskId)) + Long.hashCode(incarnation);
    }
}
