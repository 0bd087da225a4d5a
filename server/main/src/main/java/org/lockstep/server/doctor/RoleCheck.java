package org.lockstep.server.doctor;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.LateSnapshot;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.WordClient;

/** Whether a running server answers, and what it reports about itself. */
@NullMarked
final class RoleCheck {
    private static final String SUBJECT = "role";
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final ServerConfig config;
    private final RunningServer server;
    private final Report report;

    private RoleCheck(ServerConfig config, Report report) {
        this.config = config;
        this.server = RunningServer.of(config.dataDir());
        this.report = report;
    }

    static void run(ServerConfig config, Report report) {
        new RoleCheck(config, report).check();
    }

    private void check() {
        if (server.isSuspended()) {
            report.fail(
                    SUBJECT,
                    process() + " is suspended by a signal or a debugger, so it does not answer. Resume it with kill"
                            + " -CONT " + server.pid() + ", or detach the debugger");
            return;
        }
        List<InetSocketAddress> addresses = Stream.of(
                        config.bindAddress(), config.addressUntilTakeover(), config.secureBindAddress())
                .filter(address -> address != null && address.getPort() != 0)
                .toList();
        for (InetSocketAddress address : addresses) {
            if (server.ownerOf(address.getPort()) != RunningServer.Owner.OTHER && query(address)) {
                return;
            }
        }
        if (server.isConfirmed() && !addresses.isEmpty()) {
            report.warn(
                    SUBJECT,
                    process() + " is running, but does not listen on port "
                            + addresses.get(0).getPort()
                            + ". Its log says which port it has opened, if any");
        }
    }

    /** Returns false if nothing listens there. */
    private boolean query(InetSocketAddress address) {
        try {
            reportResponse(srvr(address));
        } catch (ConnectException e) {
            return false;
        } catch (SocketTimeoutException e) {
            report.fail(
                    SUBJECT,
                    process() + " is running, but has not answered on port " + address.getPort() + " within "
                            + TIMEOUT_MILLIS / 1000
                            + " s. See docs/tasks/troubleshooting.md#a-server-runs-but-does-not-answer");
        } catch (IOException | ConfigException e) {
            report.warn(
                    SUBJECT,
                    "not checked, because the connection to port " + address.getPort() + " failed: "
                            + Report.reason(e));
        }
        return true;
    }

    private String srvr(InetSocketAddress address) throws IOException, ConfigException {
        InetSocketAddress reachable = PortCheck.reachable(address);
        if (address.equals(config.secureBindAddress())) {
            return ToolTls.of(System.getenv(), ServerStores.of(config))
                    .withoutNameCheck()
                    .ask(reachable, false, "srvr", RESPONSE_BYTES_MAX, TIMEOUT_MILLIS);
        }
        String response = WordClient.send(Dialer.PLAIN, reachable, "srvr", TIMEOUT_MILLIS);
        if (response.isEmpty()) {
            throw new IOException("the server closed it; see its log");
        }
        return response;
    }

    private void reportResponse(String srvr) {
        String pendingList = RoleText.field(srvr, RoleText.PENDING_LIST);
        if (!pendingList.isEmpty()) {
            report.warn("membership", pendingList);
        }
        if (!RoleText.field(srvr, MissingFiles.FIELD + ": ").isEmpty()) {
            report.warn("data", MissingFiles.warning("This server"));
        }
        if (!RoleText.field(srvr, LateSnapshot.FIELD + ": ").isEmpty()) {
            report.warn("version-2", LateSnapshot.warning("This server"));
        }
        RoleText.parse(srvr).ifPresent(role -> {
            if (role.ready()) {
                report.ok(SUBJECT, role.sentences("This server"));
            } else {
                report.fail(SUBJECT, role.sentences("This server"));
            }
        });
    }

    private String process() {
        return server.isConfirmed() ? "This server (process " + server.pid() + ")" : "A process, probably this server,";
    }
}
