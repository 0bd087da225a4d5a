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
    /** No process, and no client can come back: the session is losing its ephemerals in steps. */
    public static final SessionOwner ENDING = new SessionOwner(0, -1);

    /** Appends the two fields: how a CREATE_SESSION or ATTACH_SESSION body ends, behind the timeout in milliseconds (int). */
    public JuteWriter writeTo(JuteWriter out) {
        return out.writeInt(serverId).writeLong(incarnation);
    }

    public static SessionOwner read(JuteReader in) throws MalformedRecordException {
        return new SessionOwner(in.readInt(), in.readLong());
    }
}
