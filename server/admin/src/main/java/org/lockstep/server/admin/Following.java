package org.lockstep.server.admin;

import java.util.Map;
import java.util.TreeMap;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;

/**
 * That this ensemble copies a running ZooKeeper: clients may only read here.
 *
 * @param phase {@link Phase#COPYING}, {@link Phase#FOLLOWING} or {@link Phase#CANCELLING}
 * @param source where clients find ZooKeeper's servers
 * @param lagMillis everything is here that ZooKeeper had committed so long ago; -1 when that is not known, as the copy is not whole
 */
public record Following(Phase phase, String source, long lagMillis) {
    private static final String CLIENTS = "clients=";

    /** What {@code status} means at {@code nowMillis}; null when this ensemble has the say itself. */
    public static Following of(MigrationStatus status, long nowMillis) {
        if (!status.phase().isFollower()) {
            return null;
        }
        boolean knows = status.phase() == Phase.FOLLOWING && status.currentMillis() != 0;
        String source = status.source();
        return new Following(status.phase(), source.substring(source.indexOf(CLIENTS) < 0 ? 0
                : source.indexOf(CLIENTS) + CLIENTS.length()), knows ? Math.max(0, nowMillis - status.currentMillis()) : -1);
    }

    /** For people. */
    public String text() {
        String what = switch (phase) {
            case COPYING -> "copies ZooKeeper at " + source;
            case CANCELLING -> "deletes its copy of ZooKeeper at " + source;
            default -> "follows ZooKeeper at " + source + (lagMillis < 0 ? "" : ", " + lagMillis + " ms behind");
        };
        return what + "; clients can only read";
    }

    /** For the admin server's answers. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new TreeMap<>(Map.of("phase", phase.name().toLowerCase(java.util.Locale.ROOT), "source", source,
                "text", text()));
        fields.put("lag_ms", lagMillis < 0 ? null : lagMillis);
        return fields;
    }
}
