package org.lockstep.server.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.WordClient;

/** Whether the server's own ports are free, or taken by itself; and the role that it reports there if it runs. */
final class PortCheck {
    private static final int ANSWER_MILLIS_MAX = 2000;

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
            report.ok("role", "not checked, because this server accepts only TLS; lockstep status shows it");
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
        InetAddress host = address.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address.getAddress();
        return WordClient.ask(new InetSocketAddress(host, address.getPort()), "srvr", ANSWER_MILLIS_MAX);
    }
}
