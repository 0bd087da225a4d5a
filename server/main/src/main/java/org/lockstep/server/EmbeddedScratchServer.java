package org.lockstep.server;

import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.warmup.ScratchServer;
import org.lockstep.wire.door.InheritedListeners;

/** Lets a warm-up drive a {@link LockstepServer}, whose methods for a handover are not public. */
@NullMarked
record EmbeddedScratchServer(LockstepServer server) implements ScratchServer {
    static ScratchServer start(ServerConfig config, InheritedListeners listeners) throws StartException {
        return new EmbeddedScratchServer(LockstepServer.start(config, (what, cause) -> {}, listeners));
    }

    @Override
    public int clientPort() {
        return server.clientPort();
    }

    @Override
    public Inheritance.Server heir() {
        return server.heir();
    }

    @Override
    public void handOver(HandoverSink sink) {
        server.handOver(sink);
    }

    @Override
    public void close() {
        server.close();
    }
}
