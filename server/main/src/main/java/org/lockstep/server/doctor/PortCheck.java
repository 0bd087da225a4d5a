package org.lockstep.server.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.RunningServer;
import org.lockstep.wire.WordClient;

/** Whether the server's own ports are free, or taken by itself. */
final class PortCheck {
    private static final int ANSWER_MILLIS_MAX = 2000;
    private static final String QUORUM_PORT = "quorum port";

    private final Report report;
    private final RunningServer server;
    private final ServerConfig config;

    private PortCheck(ServerConfig config, Report report) {
        this.report = report;
        this.server = RunningServer.of(config.dataDir());
        this.config = config;
    }

    static void run(ServerConfig config, Report report) {
        PortCheck check = new PortCheck(config, report);
        if (!check.isHeldByZooKeeper(config.bindAddress())) {
            check.look("clientPort", config.bindAddress());
            check.look("secureClientPort", config.secureBindAddress());
        } else if (config.clientPortUntilTakeover() > 0) {
            report.ok("ports", "Apache ZooKeeper holds clientPort " + config.clientPort() + " until the takeover");
        } else {
            report.fail("ports", "Apache ZooKeeper is running on clientPort " + config.clientPort()
                    + "; stop it before starting this server");
            check.look("secureClientPort", config.secureBindAddress());
        }
        check.look("clientPortUntilTakeover", config.addressUntilTakeover());
        if (!config.ensemble().standalone()) {
            InetSocketAddress peers = config.ensemble().peerBindAddress();
            check.look(QUORUM_PORT, new InetSocketAddress(peers.getHostString(), peers.getPort()));
        }
        AdminConfig admin = config.admin();
        if (admin.enabled()) {
            admin.addresses().forEach(host -> check.look("admin.serverPort", new InetSocketAddress(host, admin.port())));
        }
        check.look("metricsProvider.httpPort",
                admin.metricsEnabled() ? new InetSocketAddress(admin.metricsAddress(), admin.metricsPort()) : null);
        check.look("metricsProvider.httpsPort",
                admin.metricsHttps() == null ? null : new InetSocketAddress(admin.metricsAddress(), admin.metricsHttps().port()));
    }

    private void look(String key, InetSocketAddress address) {
        if (address == null || address.getPort() == 0) {
            return;
        }
        if (address.isUnresolved()) {
            report.fail("ports", key + ": " + address.getHostString() + " does not resolve on this machine");
            return;
        }
        if (!isLocal(address)) {
            report.fail("ports", key + ": " + address.getHostString() + " is not an address of this machine; " + addressRemedy(key));
            return;
        }
        String port = key + " " + address.getPort();
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            report.ok("ports", port + " is free");
        } catch (IOException e) {
            switch (server.ownerOf(address.getPort())) {
                case THIS_SERVER -> report.ok("ports", port + " is in use by this server");
                case UNKNOWN -> report.warn("ports", port + " is in use, probably by this server; to be sure, run doctor on"
                        + " Linux as the server's user");
                case OTHER -> report.fail("ports", port + " is not available (" + e.getMessage()
                        + (String.valueOf(e.getMessage()).contains("Permission denied") ? "); allow this user to listen on it"
                                : "); stop the process that holds it") + ", or configure another port or address");
            }
        }
    }

    private String addressRemedy(String key) {
        if (!key.equals(QUORUM_PORT)) {
            return "correct the address in the configuration";
        }
        int id = config.ensemble().myId();
        return "correct " + config.dataDir().resolve("myid") + " if this is not server " + id + ", or else the line server." + id
                + ". Behind NAT, set quorumListenOnAllIPs=true";
    }

    /** Binds any free port, so that a failure can only be due to the address. */
    private static boolean isLocal(InetSocketAddress address) {
        try {
            new ServerSocket(0, 1, address.getAddress()).close();
            return true;
        } catch (IOException e) {
            return address.getAddress().isAnyLocalAddress();
        }
    }

    private boolean isHeldByZooKeeper(InetSocketAddress address) {
        if (address == null || server.ownerOf(address.getPort()) == RunningServer.Owner.THIS_SERVER || !isLocal(address)) {
            return false;
        }
        String answer = WordClient.ask(reachable(address), "srvr", ANSWER_MILLIS_MAX);
        return answer.startsWith("Zookeeper version") && !answer.contains("-lockstep-");
    }

    static InetSocketAddress reachable(InetSocketAddress address) {
        InetAddress host = address.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address.getAddress();
        return new InetSocketAddress(host, address.getPort());
    }
}
