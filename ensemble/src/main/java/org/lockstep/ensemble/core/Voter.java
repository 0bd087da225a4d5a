package org.lockstep.ensemble.core;

import java.util.UUID;

/**
 * A configured voter as a view record lists it: the server and the one disk that may vote for it.
 *
 * @param serverId the server's number, {@code myid}
 * @param diskId the disk whose promises count; a blank or replaced disk has another id and no vote before a decided view lists it
 */
public record Voter(int serverId, UUID diskId) {
    /** The disk id of a voter that has not been a member of any view yet. */
    public static final UUID UNKNOWN_DISK = new UUID(0, 0);

    /** Whether some view has had this server as a member, so that it has caught up and can vote. */
    public boolean hasDisk() {
        return !diskId.equals(UNKNOWN_DISK);
    }
}
