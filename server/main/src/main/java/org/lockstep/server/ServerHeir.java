package org.lockstep.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.wire.door.DetachedSocket;

/** Passes inherited connections to whichever opening a server has at the time. Each call waits while it reopens. */
@NullMarked
final class ServerHeir implements Inheritance.Server {
    private final ServerHost host;
    private final Object lifecycleLock;

    ServerHeir(ServerHost host, Object lifecycleLock) {
        this.host = host;
        this.lifecycleLock = lifecycleLock;
    }

    @Override
    public Inheritance.Service service() {
        synchronized (lifecycleLock) {
            return host.isClosed()
                    ? Inheritance.Service.NONE
                    : host.platform().clients().service();
        }
    }

    @Override
    public List<CompletableFuture<Boolean>> adopt(List<KeptConnection> connections) {
        synchronized (lifecycleLock) {
            if (!host.isClosed()) {
                return host.platform().clients().adopt(connections);
            }
        }
        connections.forEach(
                connection -> DetachedSocket.close(connection.socket().descriptor()));
        return List.of();
    }

    @Override
    public void reportSessions(List<KeptSession> sessions) {
        synchronized (lifecycleLock) {
            if (!host.isClosed()) {
                host.platform().clients().reportSessions(sessions);
            }
        }
    }
}
