package org.lockstep.compat.tls;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.lockstep.wire.door.FreePorts;

/** Apache ZooKeeper in this JVM. It reads its settings from system properties, which {@link #close} restores. */
final class EmbeddedZooKeeper implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int TICK_MILLIS = 2000;

    private final Path directory;
    private final Map<String, String> previous = new HashMap<>();
    private final List<Runnable> stops = new ArrayList<>();

    EmbeddedZooKeeper(Path directory, Map<String, String> settings) {
        this.directory = directory;
        settings.forEach(this::set);
        set("admin.enableServer", "false");
        set("forceSync", "no");
    }

    private void set(String key, String value) {
        previous.put("zookeeper." + key, System.setProperty("zookeeper." + key, value));
    }

    /** Starts a standalone server and returns its only port. */
    int startStandalone(boolean secure) throws Exception {
        set("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory");
        if (secure) {
            set("authProvider.x509", "org.apache.zookeeper.server.auth.X509AuthenticationProvider");
        }
        ProviderRegistry.reset();
        Path data = Files.createTempDirectory(directory, "zookeeper");
        ZooKeeperServer server = new ZooKeeperServer(data.toFile(), data.toFile(), TICK_MILLIS);
        ServerCnxnFactory factory = ServerCnxnFactory.createFactory();
        factory.configure(new InetSocketAddress(HOST, FreePorts.next()), 0, -1, secure);
        stops.add(factory::shutdown);
        stops.add(() -> server.shutdown(true));
        factory.startup(server);
        return factory.getLocalPort();
    }

    /** Starts two servers with {@code sslQuorum}. */
    List<QuorumPeer> startPair() throws Exception {
        Map<Long, QuorumServer> members = new HashMap<>();
        for (long id = 1; id <= 2; id++) {
            members.put(id, new QuorumServer(id, HOST + ":" + FreePorts.next() + ":" + FreePorts.next()));
        }
        List<QuorumPeer> peers = new ArrayList<>();
        for (long id : members.keySet()) {
            Path data = Files.createTempDirectory(directory, "zookeeper");
            ServerCnxnFactory clients =
                    ServerCnxnFactory.createFactory(new InetSocketAddress(HOST, FreePorts.next()), 0);
            QuorumPeer peer = new QuorumPeer(
                    new HashMap<>(members),
                    data.toFile(),
                    data.toFile(),
                    3,
                    id,
                    TICK_MILLIS,
                    10,
                    5,
                    5,
                    false,
                    clients,
                    new QuorumMaj(new HashMap<>(members)));
            peer.setSslQuorum(true);
            peer.initialize();
            stops.add(peer::shutdown);
            peer.start();
            peers.add(peer);
        }
        return peers;
    }

    @Override
    public void close() {
        try {
            stops.forEach(Runnable::run);
        } finally {
            previous.forEach((key, value) -> System.getProperties().compute(key, (same, now) -> value));
            ProviderRegistry.reset();
        }
    }
}
