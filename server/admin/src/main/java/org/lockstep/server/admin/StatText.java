package org.lockstep.server.admin;

import com.codahale.metrics.Gauge;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.stream.Collectors;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.Shortage;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.wire.door.ConnectionStats;

/** {@code srvr}, {@code stat} and {@code cons}. */
final class StatText {
    private StatText() {}

    static String srvr(ServerFacts server) {
        StringBuilder text = version(server);
        summary(server, text);
        return text.toString();
    }

    static String stat(ServerFacts server) {
        StringBuilder text = version(server).append("Clients:\n");
        server.forEachConnection(connection -> text.append(head(connection)).append(")\n"));
        summary(server, text.append('\n'));
        return text.toString();
    }

    static String cons(ServerFacts server) {
        StringBuilder text = new StringBuilder();
        server.forEachConnection(connection -> {
            text.append(head(connection));
            if (connection.sessionId() != 0) {
                session(connection, text);
            }
            text.append(")\n");
        });
        return text.append('\n').toString();
    }

    private static StringBuilder version(ServerFacts server) {
        StringBuilder text = new StringBuilder(512).append("Zookeeper version: ").append(Version.full()).append('\n');
        if (server.mode().equals("read-only")) {
            text.append("READ-ONLY mode; serving only read-only clients\n");
        }
        return text;
    }

    private static void summary(ServerFacts server, StringBuilder text) {
        ServerStats stats = server.stats();
        text.append("Latency min/avg/max: ").append(stats.minLatencyMillis()).append('/').append(stats.averageLatencyMillis())
            .append('/').append(stats.maxLatencyMillis()).append('\n');
        text.append("Received: ").append(stats.receivedCount()).append('\n');
        text.append("Sent: ").append(stats.sentCount()).append('\n');
        text.append("Connections: ").append(server.connectionCount()).append('\n');
        text.append("Outstanding: ").append(server.outstandingRequests()).append('\n');
        text.append("Zxid: 0x").append(Long.toHexString(server.lastZxid())).append('\n');
        text.append("Mode: ").append(server.mode()).append('\n');
        text.append("Node count: ").append(server.nodeCount()).append('\n');
        if (server.mode().equals("leader")) {
            ProposalSizes sizes = ProposalSizes.of(server);
            text.append("Proposal sizes last/min/max: ").append(sizes.last()).append('/').append(sizes.min()).append('/')
                .append(sizes.max()).append('\n');
        }
        // What ZooKeeper does not have comes last: parsers that go by line number do not meet it.
        if (server.ensemble() != null) {
            text.append(RoleText.lines(server.role()));
            ensemble(server.ensemble(), text);
        }
        if (server.following() != null) {
            text.append("Migration: ").append(server.following().text()).append('\n');
        }
        if (server.isDiskLow()) {
            text.append("Disk: nearly full, here or at another server; what adds to the data is refused\n");
        }
        if (server.metrics().getMetrics().get(Shortage.GAUGE) instanceof Gauge<?> gauge && gauge.getValue() instanceof Integer code
                && code > 0) {
            text.append(Shortage.FIELD).append(": ").append(Shortage.values()[code - 1]).append('\n');
        }
        long missingFiles = MissingFiles.count(server);
        if (missingFiles > 0) {
            text.append(MissingFiles.FIELD).append(": ").append(missingFiles).append('\n');
        }
        text.append(QuarantinedData.line(server)).append(LateSnapshot.line(server));
        if (Math.abs(server.clockSkewMillis()) >= SkewLog.WRONG_MILLIS) {
            text.append("Clock: ").append(SkewLog.describe(server.clockSkewMillis())).append('\n');
        }
        SettingsStatus settings = server.settings();
        policy(settings.inForce().fsyncPolicy(), settings.maxUnsyncedMillis(), text);
        if (settings.inForce().featureLevel() < SharedSettings.LEVEL_MAX) {
            text.append("Feature level: ").append(settings.inForce().featureLevel()).append(" of ").append(SharedSettings.LEVEL_MAX);
            List<Integer> limiting = settings.levelLimitedBy();
            if (!limiting.isEmpty()) {
                text.append(" (limited by the release or featureLevel of ").append(limiting.size() == 1 ? "server " : "servers ")
                    .append(ids(limiting)).append(')');
            }
            text.append('\n');
        }
        if (!settings.differences().isEmpty()) {
            text.append("Settings differ: ").append(String.join("; ", settings.differences())).append('\n');
        }
        if (!server.pendingList().isEmpty()) {
            text.append(RoleText.PENDING_LIST).append(server.pendingList()).append('\n');
        }
    }

    /** {@code View: 7 (members 1,2,3; rank 0; suspected 3; standby 4 stalled, 5 pinned)}. */
    private static void ensemble(EnsembleStatus status, StringBuilder text) {
        if (status.isReadOnly()) {
            text.append("View: none\n");
            return;
        }
        text.append("View: ").append(status.viewId()).append(" (members ").append(ids(status.members()));
        if (!status.role().equals(Role.MEMBER)) {
            text.append("; follows ").append(status.followsId());
        } else {
            text.append("; rank ").append(status.rank());
        }
        listed("suspected", status.suspected(), text);
        if (!status.standbys().isEmpty()) {
            text.append(status.standbys().entrySet().stream().map(standby -> standby.getKey() + " " + standby.getValue().label())
                .collect(Collectors.joining(", ", "; standby ", "")));
        }
        listed("catching up", status.learners(), text);
        listed("disk full", status.fullDisks(), text);
        listed("observers", status.observers(), text);
        listed("no vote yet", status.withoutVote(), text);
        listed("guests", status.guests(), text);
        text.append(")\n");
    }

    private static void listed(String what, List<Integer> servers, StringBuilder text) {
        if (!servers.isEmpty()) {
            text.append("; ").append(what).append(' ').append(ids(servers));
        }
    }

    private static String ids(List<Integer> servers) {
        return servers.stream().map(id -> Integer.toString(id)).collect(Collectors.joining(","));
    }

    private static void policy(FsyncPolicy policy, int maxUnsyncedMillis, StringBuilder text) {
        if (!policy.isLazy()) {
            return;
        }
        text.append("Fsync policy: ").append(policy.key()).append(" (UNSAFE: ").append(policy.loss(maxUnsyncedMillis))
            .append(")\n");
    }

    private static String head(ConnectionFacts connection) {
        ConnectionStats stats = connection.stats();
        return " " + address(connection) + "[" + (connection.reading() ? 1 : 0) + "](queued=" + stats.queuedCount
            + ",recved=" + stats.receivedCount + ",sent=" + stats.sentCount;
    }

    private static void session(ConnectionFacts connection, StringBuilder text) {
        ConnectionStats stats = connection.stats();
        text.append(",sid=0x").append(Long.toHexString(connection.sessionId())).append(",lop=").append(stats.lastOperation())
            .append(",est=").append(stats.establishedMillis).append(",to=").append(connection.timeoutMillis());
        if (stats.lastCxid >= 0) {
            text.append(",lcxid=0x").append(Integer.toHexString(stats.lastCxid));
        }
        long min = stats.minLatencyMillis == Long.MAX_VALUE ? 0 : stats.minLatencyMillis;
        text.append(",lzxid=0x").append(Long.toHexString(stats.lastZxid)).append(",lresp=").append(stats.lastResponseMillis)
            .append(",llat=").append(stats.lastLatencyMillis).append(",minlat=").append(min)
            .append(",avglat=").append(stats.averageLatencyMillis()).append(",maxlat=").append(stats.maxLatencyMillis);
    }

    /** {@code /1.2.3.4:5} or {@code /[0:0:0:0:0:0:0:1]:5}, as ZooKeeper prints a socket address. */
    static String address(ConnectionFacts connection) {
        return "/" + NetUtil.toSocketAddressString(connection.remote().getAddress().getHostAddress(), connection.remote().getPort());
    }
}
