package org.lockstep.server.handover;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.wire.door.DetachedListener;

/** What the two processes send each other, in the order of these types. {@link HandoverFormat} encodes it. */
@NullMarked
public sealed interface Message {
    /** From the new process: the versions of the format that it speaks. */
    record Hello(int oldestVersion, int newestVersion, long pid) implements Message {}

    /** Instead of {@link Offer} or {@link Accepted}: the old process cannot hand over. */
    record Refused(String reason) implements Message {}

    /**
     * What the old process runs on. It has given up nothing yet.
     *
     * @param version that of all further messages
     * @param serverId 0 for a standalone server
     * @param ports those that it listens on for clients and peers
     */
    record Offer(int version, long pid, int serverId, String dataLogDir, List<Integer> ports, int connectionCount)
            implements Message {}

    /** From the new process: it is ready to take over. */
    record Begin() implements Message {}

    /** The old process stops from here on, whatever becomes of the new one. */
    record Accepted() implements Message {}

    record Listener(DetachedListener listener) implements Message {}

    record Client(KeptConnection connection) implements Message {}

    /** @param closedSessions how many clients the old process could not pass on */
    record Released(int closedSessions) implements Message {}
}
