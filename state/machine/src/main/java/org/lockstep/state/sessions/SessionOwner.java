package org.lockstep.state.sessions;

import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The server process that a session's client was last connected to. It keeps the session's time; nobody else expires it as long
 * as that process is in the view. A restarted server is another process.
 *
 * @param serverId the server's number, {@code myid}
 * @param incarnation which process of that server: drawn anew at each start
 */
public record SessionOwner(int serverId, long incarnation) {
    /** No process: the session's client comes back to whichever server, and until then a member keeps its time. */
    public static final SessionOwner NOBODY = new SessionOwner(0, 0);
    private static final int ENDING_SERVER_ID = Integer.MIN_VALUE;

    /** No process, and no client can come back: the session has been ending since this zxid, which stands in for the incarnation. */
    public static SessionOwner endingSince(long zxid) {
        return new SessionOwner(ENDING_SERVER_ID, zxid);
    }

    boolean isEnding() {
        return serverId == ENDING_SERVER_ID;
    }

    /** Appends the two fields: how a CREATE_SESSION or ATTACH_SESSION body ends, behind the timeout in milliseconds (int). */
    public JuteWriter writeTo(JuteWriter out) {
        return out.writeInt(serverId).writeLong(incarnation);
    }

    public static SessionOwner read(JuteReader in) throws MalformedRecordException {
        return new SessionOwner(in.readInt(), in.readLong());
    }
}
