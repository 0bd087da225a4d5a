package org.lockstep.server.handover;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.wire.door.DetachedListener;

/** Takes over the sockets of a server that stops. Called in this order, on the thread that stops it. */
@NullMarked
public interface HandoverSink {
    void listeners(List<DetachedListener> listeners);

    void connection(KeptConnection connection);

    /** @param closedSessions how many clients have to reconnect */
    void finished(int closedSessions);
}
