package org.lockstep.server.jmx;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.Setting;

/** Which beans there are, given where the server stands: their names are ZooKeeper's, down to the role that is part of them. */
final class ServerBeans {
    static final String DOMAIN = "org.apache.ZooKeeperService:";
    /** A bean for each client is what ZooKeeper has. Very many help nobody who looks, and each takes some kilobytes. */
    private static final int CONNECTIONS_MAX = 1000;

    private final Facts facts;
    private final BiConsumer<Setting, Integer> change;
    private final String startTime = new Date().toString();
    private final PeerBeans peers = new PeerBeans(this::peerState);
    private volatile PeerState lastKnown;

    /** One client, as its bean is named. */
    record Client(InetAddress host, long sessionId) {}

    /** What names depend on. */
    record Standing(PeerState peer, List<Client> clients) {}

    /** @param change gives a setting that is live another value */
    ServerBeans(Facts facts, BiConsumer<Setting, Integer> change) {
        this.facts = facts;
        this.change = change;
    }

    /** A cheap value that changes whenever the names in {@link #standing} do. On the main event loop. */
    static List<Object> fingerprint(ServerFacts self) {
        return List.of(self.clientPort(), self.isServing(), self.shownMode(), self.config().ensemble().servers(),
                self.connectionCount(), self.stats().pipeline(), self.stats().pipeline().sessionsBound);
    }

    /** On the main event loop. */
    static Standing standing(ServerFacts self) {
        List<Client> clients = new ArrayList<>();
        self.forEachConnection(connection -> {
            if (connection.sessionId() != 0 && clients.size() < CONNECTIONS_MAX) {
                clients.add(new Client(connection.remote().getAddress(), connection.sessionId()));
            }
        });
        return new Standing(PeerState.of(self), clients);
    }

    private PeerState peerState() {
        PeerState now = facts.ask(PeerState::of);
        return now == null ? lastKnown.withoutService() : now;
    }

    /** The beans that belong to {@code standing}, by their names; made when they are needed. It is null if the server gave no answer. */
    Map<String, Supplier<Bean<?>>> all(Standing standing) {
        if (standing == null && lastKnown == null) {
            return Map.of();
        }
        PeerState peer = standing == null ? lastKnown.withoutService() : standing.peer;
        lastKnown = peer;
        EnsembleConfig ensemble = peer.config().ensemble();
        Map<String, Supplier<Bean<?>>> beans = new LinkedHashMap<>(ensemble.standalone() ? Map.of() : peers.all(peer));
        if (!peer.isServing()) {
            return beans;
        }
        String server = ensemble.standalone() ? DOMAIN + "name0=StandaloneServer_port" + peer.clientPort()
                : PeerBeans.ownName(ensemble) + ",name2=" + RoleAttributes.name(peer.mode());
        int depth = ensemble.standalone() ? 1 : 3;
        beans.put(server, () -> RoleAttributes.addTo(TuningAttributes.addTo(server()), peer.mode()));
        beans.put(server + ",name" + depth + "=InMemoryDataTree", this::tree);
        String connections = server + ",name" + depth + "=Connections,name" + (depth + 1) + "=";
        for (Client client : standing.clients) {
            // An IPv6 address has colons, and ZooKeeper makes semicolons of them.
            beans.put(connections + client.host.getHostAddress().replace(':', ';') + ",name" + (depth + 2) + "=0x"
                    + Long.toHexString(client.sessionId), () -> connection(client.sessionId));
        }
        return beans;
    }

    private Bean<ServerFacts> server() {
        return new Bean<ServerFacts>(facts::ask, "The server")
                .with("Version", String.class, self -> Version.full())
                .with("StartTime", String.class, self -> startTime)
                .with("ClientPort", String.class, self -> Integer.toString(self.clientPort()))
                .with("SecureClientPort", String.class, self -> self.config().secureBindAddress() == null ? ""
                        : Integer.toString(self.config().secureClientPort()))
                .with("SecureClientAddress", String.class, self -> self.config().secureBindAddress() == null ? ""
                        : self.config().secureBindAddress().getHostString() + ":" + self.config().secureClientPort())
                .with("TxnLogElapsedSyncTime", long.class, self -> RoleAttributes.lastMillis(self, "log.flush"))
                .with("AvgRequestLatency", double.class, self -> self.stats().averageLatencyMillis())
                .with("MinRequestLatency", long.class, self -> self.stats().minLatencyMillis())
                .with("MaxRequestLatency", long.class, self -> self.stats().maxLatencyMillis())
                .with("PacketsReceived", long.class, self -> self.stats().receivedCount())
                .with("PacketsSent", long.class, self -> self.stats().sentCount())
                .with("OutstandingRequests", long.class, ServerFacts::outstandingRequests)
                .with("NumAliveConnections", long.class, self -> (long) self.connectionCount())
                .with("AuthFailedCount", long.class, self -> self.stats().authFailedCount())
                .with("FsyncThresholdExceedCount", long.class, self -> self.metrics().counter("fsync.threshold.exceed.count").getCount())
                .with("DataDirSize", long.class, ServerFacts::stateDirectoryBytes)
                .with("LogDirSize", long.class, ServerFacts::logDirectoryBytes)
                .with("LastClientResponseSize", int.class, self -> self.stats().lastReplyBytes())
                .with("MinClientResponseSize", int.class, self -> self.stats().minReplyBytes())
                .with("MaxClientResponseSize", int.class, self -> self.stats().maxReplyBytes())
                .with("JuteMaxBufferSize", int.class, self -> self.config().juteMaxBufferBytes())
                .with("TickTime", int.class, self -> self.config().tickTimeMillis())
                .with("MaxCnxns", int.class, self -> self.config().maxCnxns())
                .writable("MaxClientCnxnsPerHost", int.class, self -> self.config().maxClientCnxns(),
                        value -> change.accept(Setting.MAX_CLIENT_CNXNS, (Integer) value))
                .writable("MinSessionTimeout", int.class, self -> self.config().minSessionTimeoutMillis(),
                        value -> change.accept(Setting.MIN_SESSION_TIMEOUT, (Integer) value))
                .writable("MaxSessionTimeout", int.class, self -> self.config().maxSessionTimeoutMillis(),
                        value -> change.accept(Setting.MAX_SESSION_TIMEOUT, (Integer) value))
                .doing("resetStatistics", void.class, ServerBeans::resetStatistics)
                .doing("resetLatency", void.class, self -> {
                    self.stats().resetLatency();
                    return null;
                })
                .doing("resetMaxLatency", void.class, self -> {
                    self.stats().resetMaxLatency();
                    return null;
                });
    }

    private static Object resetStatistics(ServerFacts self) {
        self.stats().reset();
        return null;
    }

    private Bean<ServerFacts> tree() {
        return new Bean<ServerFacts>(facts::ask, "The znodes")
                .with("NodeCount", int.class, self -> (int) Math.min(Integer.MAX_VALUE, self.nodeCount()))
                .with("WatchCount", int.class, self -> (int) Math.min(Integer.MAX_VALUE, self.watchCount()))
                .with("LastZxid", String.class, self -> "0x" + Long.toHexString(self.lastZxid()))
                .doing("approximateDataSize", long.class, ServerFacts::approximateDataBytes)
                .doing("countEphemerals", int.class, self -> (int) self.ephemeralCount());
    }

    private Bean<ServerFacts> connection(long sessionId) {
        return new Bean<ServerFacts>(facts::ask, "A client connection")
                .with("SourceIP", String.class, self -> of(self, sessionId).remote().getAddress().getHostAddress() + ":"
                        + of(self, sessionId).remote().getPort())
                .with("SessionId", String.class, self -> "0x" + Long.toHexString(sessionId))
                .with("SessionTimeout", int.class, self -> of(self, sessionId).timeoutMillis())
                .with("EphemeralNodes", String[].class, self -> self.ephemeralsOf(sessionId).toArray(String[]::new))
                .with("StartedTime", String.class, self -> new Date(of(self, sessionId).stats().establishedMillis).toString())
                .with("OutstandingRequests", long.class, self -> (long) of(self, sessionId).stats().queuedCount)
                .with("PacketsReceived", long.class, self -> of(self, sessionId).stats().receivedCount)
                .with("PacketsSent", long.class, self -> of(self, sessionId).stats().sentCount)
                .with("LastOperation", String.class, self -> of(self, sessionId).stats().lastOperation())
                .with("LastCxid", String.class, self -> "0x" + Integer.toHexString(of(self, sessionId).stats().lastCxid))
                .with("LastZxid", String.class, self -> "0x" + Long.toHexString(of(self, sessionId).stats().lastZxid))
                .with("LastResponseTime", String.class, self -> new Date(of(self, sessionId).stats().lastResponseMillis).toString())
                .with("LastLatency", long.class, self -> of(self, sessionId).stats().lastLatencyMillis)
                .with("AvgLatency", long.class, self -> of(self, sessionId).stats().averageLatencyMillis())
                .with("MaxLatency", long.class, self -> of(self, sessionId).stats().maxLatencyMillis)
                .with("MinLatency", long.class, self -> Math.min(of(self, sessionId).stats().minLatencyMillis,
                        of(self, sessionId).stats().maxLatencyMillis))
                .doing("terminateSession", void.class, self -> self.endSession(sessionId))
                .doing("terminateConnection", void.class, self -> self.endConnection(sessionId))
                .doing("resetCounters", void.class, self -> {
                    of(self, sessionId).stats().reset();
                    return null;
                });
    }

    private static ConnectionFacts of(ServerFacts self, long sessionId) {
        ConnectionFacts connection = self.connectionOf(sessionId);
        if (connection == null) {
            throw new IllegalStateException("session 0x" + Long.toHexString(sessionId) + " is no longer connected to this server");
        }
        return connection;
    }
}
