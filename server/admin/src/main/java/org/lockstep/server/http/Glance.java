package org.lockstep.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.replica.barriers.Exposure;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;

/** What one wants to see of a server and its ensemble at a glance. Of the others it tells what this server knows. */
final class Glance {
    private Glance() {}

    /** Asked on the thread that owns {@code view}; takes microseconds. */
    static Map<String, Object> at(ServerFacts self) {
        boolean serving = self.isAvailable();
        EnsembleStatus status = serving ? self.ensemble() : null;
        EnsembleConfig config = self.config().ensemble();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("serving", serving);
        data.put("mode", self.shownMode());
        data.put("version", Version.full());
        data.put("id", config.myId());
        data.put("view", status == null || status.isReadOnly() ? null : status.viewId());
        Map<String, Object> figures = figures(self);
        data.putAll(figures == null ? Map.of() : figures);
        return data;
    }

    /** This server's role. {@code summary} has it in sentences, unless there is nothing to explain. */
    static Map<String, Object> role(ServerFacts self) {
        RoleReport role = self.role();
        Map<String, Object> data = new LinkedHashMap<>(RoleText.fields(role));
        data.put("ready", role.ready());
        if (!role.cause().isEmpty()) {
            data.put("summary", role.sentences(self.config().ensemble().standalone() ? "This server" : "Server " + self.config().serverId()));
        }
        return data;
    }

    /** What the server tells of itself; null while it does not serve. Asked on the thread that owns {@code view}. */
    static Map<String, Object> figures(ServerFacts self) {
        if (!self.isAvailable()) {
            return null;
        }
        EnsembleConfig config = self.config().ensemble();
        RestartAdvice advice = RestartAdvice.of(self.ensemble(), config.voterIds().size(), config.minView());
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("restart", advice.unlessFilesAreMissing(self).withNote(self.pendingList()).toMap());
        data.put("migration", self.following() == null ? null : self.following().fields());
        data.put("client_port", self.clientPort());
        data.put("secure_client_port", self.config().secureClientPort());
        data.put("fsync_policy", self.settings().inForce().fsyncPolicy().key());
        data.put("fsync_policy_unsafe", self.settings().inForce().fsyncPolicy().isLazy());
        data.put("feature_level", self.settings().inForce().featureLevel());
        data.put("settings_differences", self.settings().differences());
        Exposure exposure = self.exposure();
        data.put("unsynced_writes", exposure.writes());
        data.put("unsynced_age_ms", exposure.ageMillis());
        data.put("uptime", self.uptimeMillis());
        data.put("last_zxid", "0x" + Long.toHexString(self.lastZxid()));
        data.put("connections", self.connectionCount());
        data.put("sessions", self.sessionCount());
        data.put("watches", self.watchCount());
        data.put("znodes", self.nodeCount());
        data.put("ephemerals", self.ephemeralCount());
        data.put("data_bytes", self.approximateDataBytes());
        data.put("outstanding_requests", self.outstandingRequests());
        return data;
    }

    /** Every server, as this one knows it. Likewise. */
    static List<Map<String, Object>> servers(ServerFacts self) {
        boolean serving = self.isAvailable();
        EnsembleStatus status = serving ? self.ensemble() : null;
        EnsembleConfig config = self.config().ensemble();
        List<Map<String, Object>> servers = new ArrayList<>();
        if (config.standalone()) {
            Map<String, Object> alone = new LinkedHashMap<>();
            alone.put("id", config.myId());
            alone.put("host", "");
            alone.put("in_view", serving);
            alone.put("state", self.shownMode());
            return List.of(alone);
        }
        for (EnsembleServer server : config.servers()) {
            Map<String, Object> data = new LinkedHashMap<>();
            data.put("id", server.id());
            data.put("host", server.address().host());
            data.put("in_view", status != null && status.members().contains(server.id()));
            StandbyReason standby = status == null ? null : status.standbys().get(server.id());
            if (standby == null) {
                data.put("state", server.id() == config.myId() ? self.shownMode() : state(server, status));
            } else {
                data.put("state", "standby");
                data.put("standby", Map.of("reason", standby.label(), "why", standby.description()));
            }
            servers.add(data);
        }
        return servers;
    }

    /** What this server knows of another one, in a word or two. Only members of a view hear of everybody. */
    private static String state(EnsembleServer server, EnsembleStatus status) {
        int id = server.id();
        if (status == null || status.isReadOnly()) {
            return "unknown";
        }
        if (status.suspected().contains(id)) {
            return "suspected";
        }
        if (status.members().contains(id)) {
            return status.members().get(0) == id ? "leader" : "follower";
        }
        if (!status.role().equals(Role.MEMBER)) {
            return "unknown";
        }
        if (status.learners().contains(id)) {
            return "catching up";
        }
        if (status.fullDisks().contains(id)) {
            return "disk full";
        }
        return status.observers().contains(id) ? "observer" : "missing";
    }
}
