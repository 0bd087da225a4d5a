package org.lockstep.server.warmup;

import org.jspecify.annotations.NullMarked;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.wire.door.InheritedListeners;

/** What a warm-up needs of a running server. */
@NullMarked
public interface ScratchServer {
    /** Starts a server in this process. Its failure must not end the process. */
    interface Starter {
        ScratchServer start(ServerConfig config, InheritedListeners listeners) throws StartException;
    }

    int clientPort();

    /** Takes the connections of an earlier server. */
    Inheritance.Server heir();

    /** Stops the server, and passes its listeners and connections to {@code sink}. */
    void handOver(HandoverSink sink);

    void close();
}
