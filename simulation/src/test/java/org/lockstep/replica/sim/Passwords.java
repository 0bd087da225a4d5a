package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.lockstep.frontend.config.SessionPasswords;

/** The session passwords that the clients have received. */
final class Passwords {
    private final Map<Long, byte[]> received = new HashMap<>();

    /** Takes any frame that a server has sent to a client. Only the reply to a handshake begins with 0. */
    void onOutput(byte[] frame) {
        ByteBuffer in = ByteBuffer.wrap(frame);
        if (in.getInt() == 0 && in.getInt() > 0) {
            long sessionId = in.getLong();
            byte[] password = new byte[in.getInt()];
            in.get(password);
            received.put(sessionId, password);
        }
    }

    /** A session that no handshake has created has ZooKeeper's password. */
    byte[] of(long sessionId) {
        return received.getOrDefault(sessionId, SessionPasswords.ZOOKEEPERS.of(sessionId));
    }
}
