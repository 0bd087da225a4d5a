package org.lockstep.server.restart;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The permission for one server to restart, as the replicated state stores it.
 *
 * @param requestId identifies the run of the script that asked for it
 * @param renewals makes each renewal differ from the last, which is how other servers see that the holder is alive
 */
@NullMarked
record RestartGrant(int serverId, long requestId, int renewals) {
    /** What is stored while no server has the grant. */
    static final byte[] NONE = new byte[0];

    private static final int BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;

    /** Ignores trailing bytes, so that a later release can add fields. */
    static @Nullable RestartGrant decode(byte[] stored) {
        if (stored.length < BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(stored);
        return new RestartGrant(in.getInt(), in.getLong(), in.getInt());
    }

    RestartGrant renewed() {
        return new RestartGrant(serverId, requestId, renewals + 1);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putInt(serverId)
                .putLong(requestId)
                .putInt(renewals)
                .array();
    }
}
