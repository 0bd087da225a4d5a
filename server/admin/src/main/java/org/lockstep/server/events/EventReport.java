package org.lockstep.server.events;

import com.codahale.metrics.Gauge;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.RecentEvents;
import org.lockstep.metrics.RecentEvents.Event;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.Setting;

/** One server's events and its present state, as it sends them to the server that merges them. */
@NullMarked
public final class EventReport {
    private static final Set<String> CHANGES_OF_STATE = Set.of(EventTag.ROLE.kind(), EventTag.WRITES.kind());
    /** Their values name users or znodes, and anyone may read events. A key comes before any that it contains. */
    private static final List<Setting> PRIVATE_SETTINGS = List.of(
            Setting.X509_SUPER_USER,
            Setting.SASL_SUPER_USER,
            Setting.SAN_MATCH,
            Setting.SAN_EXTRACT,
            Setting.KERBEROS_RULES,
            Setting.QUORUM_SASL_PRINCIPAL,
            Setting.BARRIER_PATHS);

    private EventReport() {}

    /** Null while there is no server to ask. */
    public static @Nullable Map<String, Object> of(Facts facts, RecentEvents recent, long sinceMillis) {
        Map<String, Object> server = facts.ask(EventReport::state);
        if (server == null) {
            return null;
        }
        List<Event> events = recent.all();
        long changedMillis = events.stream()
                .filter(event -> CHANGES_OF_STATE.contains(event.tag().kind()))
                .mapToLong(Event::timeMillis)
                .reduce(recent.startMillis(), (earlier, later) -> later);
        server.put("since", changedMillis);
        server.put("events_since", recent.startMillis());
        server.put("events_dropped_until", recent.droppedUntil());
        int serverId = (int) new Fields(server).number("id");
        return Map.of(
                "server",
                server,
                "events",
                events.stream()
                        .filter(event -> event.timeMillis() >= sinceMillis)
                        .map(event -> describe(event, serverId, recent.startMillis()))
                        .toList());
    }

    private static Map<String, Object> state(ServerFacts self) {
        RoleReport role = self.role();
        Map<String, Object> server = new LinkedHashMap<>();
        server.put("id", self.config().serverId());
        String mode = self.shownMode();
        server.put("state", mode.equals("standalone") ? mode : RoleText.shownRole(role.role(), mode));
        server.put("ready", role.ready());
        server.put("cause", role.cause());
        server.put("next_step", role.nextStep());
        server.put("version", Version.lockstep());
        if (gauge(self, "tls.certificates.expiring") + gauge(self, "tls.certificates.expired") > 0) {
            server.put("certificate_expiry", 1000 * gauge(self, "tls.first.expiry.time.seconds"));
        }
        return server;
    }

    private static long gauge(ServerFacts self, String name) {
        return self.metrics().getMetrics().get(name) instanceof Gauge<?> gauge
                        && gauge.getValue() instanceof Number value
                ? value.longValue()
                : 0;
    }

    static Map<String, Object> describe(Event event, int serverId, long startMillis) {
        EventTag tag = event.tag();
        Map<String, Object> fields = new LinkedHashMap<>();
        String hidden = privateSubjectOf(event);
        // A key can contain the value too.
        String key = hidden == null ? tag.key() : tag.kind() + " " + tag.key().hashCode();
        fields.put("id", tag.key().isEmpty() ? serverId + "-" + startMillis + "-" + event.number() : key);
        fields.put("time", event.timeMillis());
        fields.put("server", serverId);
        fields.put("kind", tag.kind());
        fields.put("warning", event.isWarning());
        fields.put(
                "text",
                hidden == null
                        ? event.text() + (event.times() == 1 ? "" : " (" + event.times() + " times within a minute)")
                        : "See the log for a change of " + hidden + ", whose value is not public");
        if (tag.pauseMillis() > 0) {
            fields.put("pause_ms", tag.pauseMillis());
        }
        return fields;
    }

    private static @Nullable String privateSubjectOf(Event event) {
        if (!event.tag().kind().equals(EventTag.SETTINGS.kind())) {
            return null;
        }
        String text = event.text().toLowerCase(Locale.ROOT);
        if (text.contains("unknown key")) {
            return "an unknown key"; // which may be the second half of a password
        }
        return PRIVATE_SETTINGS.stream()
                .map(Setting::key)
                .filter(key -> text.contains(key.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElse(null);
    }
}
