package org.lockstep.server.handover;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.DetachedSocket;
import org.lockstep.wire.door.InheritedListeners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sockets that the new process has received, from their arrival until its server has adopted them. */
@NullMarked
public final class Inheritance {
    private static final Logger LOG = LoggerFactory.getLogger(Inheritance.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** New clients wait this long for the server to rejoin. Later ones are turned away, and try another server. */
    private static final long ACCEPT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A handover takes about a second. Clients that have waited this long are better off at another server. */
    private static final long HOLD_MILLIS_MIN = 5_000;
    /** A raised {@code failureTimeout} says that this ensemble's servers are expected to pause. */
    private static final long HOLD_FAILURE_TIMEOUTS = 5;

    private static final long REPORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SERVING_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int RESUME_SECONDS_MAX = 30;
    /** The server answers its peers between two batches. They would move it to standby if it took all in one go. */
    private static final int CONNECTIONS_PER_BATCH = 32;

    /** What a server can do for clients. */
    public enum Service {
        NONE,
        READ_ONLY,
        FULL
    }

    /** The new server, once it has started. */
    public interface Server {
        Service service();

        /** Each result is true once that connection's session is resumed, and false if it closes first. */
        List<CompletableFuture<Boolean>> adopt(List<KeptConnection> connections);

        /** Tells the other servers that the clients of these sessions are alive. */
        void reportSessions(List<KeptSession> sessions);
    }

    /** @param serves false if the server is still waiting for a majority */
    public record Outcome(boolean serves, int kept, int reconnecting) {
        public void writeTo(StatusFile status) {
            status.succeeded(serves, kept, reconnecting);
        }
    }

    private final ServerConfig config;
    private final InheritedListeners listeners = new InheritedListeners();
    private final HeldConnections held = new HeldConnections();
    private final List<CompletableFuture<Boolean>> resumed = new ArrayList<>();
    private int sessionCount;

    public Inheritance(ServerConfig config) {
        this.config = config;
    }

    /** The addresses at which a server with this configuration may listen for clients. */
    public static List<InetSocketAddress> clientAddresses(ServerConfig config) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        if (config.clientPortUntilTakeover() != 0) {
            addresses.add(config.addressUntilTakeover());
        }
        if (config.bindAddress() != null) {
            addresses.add(config.bindAddress());
        }
        if (config.secureBindAddress() != null) {
            addresses.add(config.secureBindAddress());
        }
        return addresses;
    }

    public InheritedListeners listeners() {
        return listeners;
    }

    /** The clients wait from here on. */
    void begin() {
        held.startPolling();
        EnsembleConfig ensemble = config.ensemble();
        if (canOthersServe(ensemble)) {
            long holdMillis = Math.max(HOLD_MILLIS_MIN, HOLD_FAILURE_TIMEOUTS * ensemble.failureTimeoutMillis());
            CompletableFuture.delayedExecutor(holdMillis, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> dismissClients(holdMillis));
        }
    }

    private static boolean canOthersServe(EnsembleConfig ensemble) {
        if (ensemble.standalone()) {
            return false;
        }
        List<Integer> voters = ensemble.voterIds();
        int others = voters.size() - (voters.contains(ensemble.myId()) ? 1 : 0);
        return others > voters.size() / 2 && others >= ensemble.minView();
    }

    private void dismissClients(long holdMillis) {
        if (!held.isClosed()) {
            listeners.stopQueueing();
            held.dismiss();
            LOG.warn(
                    "This process is not serving {} ms into the handover, so it has closed its clients' connections."
                            + " They move to other servers. To keep them for longer, raise failureTimeout",
                    holdMillis);
        }
    }

    public void add(DetachedListener listener) {
        if (clientAddresses(config).contains(listener.address())) {
            listeners.add(listener);
        } else {
            DetachedSocket.close(listener.descriptor());
        }
    }

    public void add(KeptConnection connection) {
        KeptClient client = connection.client();
        sessionCount += client == null ? 0 : 1;
        if (config.bindAddress() == null && config.clientPortUntilTakeover() == 0) {
            DetachedSocket.close(connection.socket().descriptor()); // the new configuration requires TLS
        } else if (client == null || config.ensemble().isAlone()) {
            held.add(connection);
        } else {
            KeptClient withPeers = new KeptClient(
                    client.session().shared(),
                    client.lastZxid(),
                    client.flags(),
                    client.identities(),
                    client.watches());
            held.add(new KeptConnection(connection.socket(), withPeers));
        }
    }

    void countClosed(int sessions) {
        sessionCount += sessions;
    }

    /** Gives the server its connections as soon as it can serve them, and waits until their sessions are resumed. */
    public Outcome passTo(Server server) {
        Service service;
        try {
            service = awaitService(server);
            if (service == Service.FULL) {
                adopt(server, held.take(session -> true));
            } else {
                adopt(server, held.take(session -> session == null || session.isReadOnly()));
            }
        } finally {
            listeners.startAccepting();
            held.close();
        }
        resumed.forEach(result -> result.completeOnTimeout(false, RESUME_SECONDS_MAX, TimeUnit.SECONDS));
        int kept = (int) resumed.stream().filter(CompletableFuture::join).count();
        return new Outcome(service != Service.NONE, kept, sessionCount - kept);
    }

    private Service awaitService(Server server) {
        long start = System.nanoTime();
        long nextReport = start + REPORT_INTERVAL_NANOS;
        Service service = server.service();
        if (service != Service.FULL) {
            adopt(server, held.take(session -> session != null && session.isReadOnly()));
        }
        for (long now = start; service != Service.FULL; now = System.nanoTime()) {
            if (now - nextReport >= 0) {
                nextReport = now + REPORT_INTERVAL_NANOS;
                List<KeptSession> waiting = held.sessions();
                if (waiting.isEmpty() && (service == Service.READ_ONLY || now - start > SERVING_WAIT_NANOS)) {
                    break;
                }
                server.reportSessions(waiting);
                if (now - start > ACCEPT_DELAY_NANOS) {
                    adopt(server, held.take(session -> session == null));
                    listeners.startAccepting();
                }
            }
            LockSupport.parkNanos(CHECK_NANOS);
            service = server.service();
        }
        return service;
    }

    private void adopt(Server server, List<KeptConnection> connections) {
        for (int from = 0; from < connections.size(); from += CONNECTIONS_PER_BATCH) {
            int to = Math.min(connections.size(), from + CONNECTIONS_PER_BATCH);
            resumed.addAll(server.adopt(connections.subList(from, to)));
        }
    }
}
