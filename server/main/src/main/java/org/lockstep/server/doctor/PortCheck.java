package org.lockstep.server.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.WordClient;

/** Whether the server's own ports are free, or taken by itself; and the role that it reports there if it runs. */
final class PortCheck {
    private static final int ANSWER_MILLIS_MAX = 2000;
    private static final int TLS_MILLIS_MAX = 5000;
    private static final int ANSWER_BYTES_MAX = 64 << 10;

    private final Report report;
    private final RunningServer server;

    private PortCheck(Report report, RunningServer server) {
        this.report = report;
        this.server = server;
    }

    static void run(ServerConfig config, Report report) {
        PortCheck check = new PortCheck(report, RunningServer.of(config.dataDir()));
        String answer = config.bindAddress() == null ? "" : srvr(config.bindAddress());
        if (!answer.startsWith("Zookeeper version") || answer.contains("-lockstep-")) {
            check.look("clientPort", config.bindAddress());
            check.look("secureClientPort", config.secureBindAddress());
            RoleText.parse(answer).ifPresent(role -> check.reportRole(role, RoleText.field(answer, RoleText.PENDING_LIST), config.clientPort()));
        } else if (config.clientPortUntilTakeover() > 0) {
            report.ok("ports", "Apache ZooKeeper holds clientPort " + config.clientPort() + " until the takeover");
        } else {
            report.fail("ports", "Apache ZooKeeper is running on clientPort " + config.clientPort()
                    + "; stop it before starting this server");
            check.look("secureClientPort", config.secureBindAddress());
        }
        if (config.bindAddress() == null && RunningServer.isUsing(config.dataDir())) {
            check.reportRoleOverTls(config);
        }
        check.look("clientPortUntilTakeover", config.addressUntilTakeover());
        if (!config.ensemble().standalone()) {
            InetSocketAddress peers = config.ensemble().peerBindAddress();
            check.look("quorum port", new InetSocketAddress(peers.getHostString(), peers.getPort()));
        }
        AdminConfig admin = config.admin();
        check.look("admin.serverPort", admin.enabled() ? new InetSocketAddress(admin.address(), admin.port()) : null);
        check.look("metricsProvider.httpPort",
                admin.metricsEnabled() ? new InetSocketAddress(admin.metricsAddress(), admin.metricsPort()) : null);
        check.look("metricsProvider.httpsPort",
                admin.metricsHttps() == null ? null : new InetSocketAddress(admin.metricsAddress(), admin.metricsHttps().port()));
    }

    private void reportRoleOverTls(ServerConfig config) {
        try {
            String answer = ToolTls.of(System.getenv(), ServerStores.of(config)).withoutNameCheck()
                    .ask(reachable(config.secureBindAddress()), false, "srvr", ANSWER_BYTES_MAX, TLS_MILLIS_MAX);
            RoleText.parse(answer)
                    .ifPresent(role -> reportRole(role, RoleText.field(answer, RoleText.PENDING_LIST), config.secureClientPort()));
        } catch (IOException | ConfigException e) {
            report.warn("role", "not checked, because the connection to secureClientPort failed: " + e.getMessage());
        }
    }

    /** The server that answers at the client port may be another one, which {@link #look} has reported then. */
    private void reportRole(RoleReport role, String pendingList, int clientPort) {
        if (server.ownerOf(clientPort) == RunningServer.Owner.OTHER) {
            return;
        }
        if (!pendingList.isEmpty()) {
            report.warn("membership", pendingList);
        }
        if (role.ready()) {
            report.ok("role", role.sentences("This server"));
        } else {
            report.fail("role", role.sentences("This server"));
        }
    }

    private void look(String key, InetSocketAddress address) {
        if (address == null || address.getPort() == 0) {
            return;
        }
        if (address.isUnresolved()) {
            report.fail("ports", key + ": " + address.getHostString() + " does not resolve on this machine");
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
                        + "); stop the process that holds it, or configure another port or address");
            }
        }
    }

    /** What the server there says of itself; empty when nobody does. */
    private static String srvr(InetSocketAddress address) {
        return WordClient.ask(reachable(address), "srvr", ANSWER_MILLIS_MAX);
    }

    private static InetSocketAddress reachable(InetSocketAddress address) {
        InetAddress host = address.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address.getAddress();
        return new InetSocketAddress(host, address.getPort());
    }
}
