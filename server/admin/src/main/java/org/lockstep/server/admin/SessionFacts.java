package org.lockstep.server.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A session of the ensemble, as {@code dump} shows it.
 *
 * @param expireAtMillis wall clock. Only the server that times a session knows when it last heard from the client; the
 *     others assume that it just has.
 */
@NullMarked
public record SessionFacts(long id, int timeoutMillis, long expireAtMillis, boolean hasEphemerals) {
    /** Whether ZooKeeper shows expiry times in this server's role. Its followers and observers do not know them. */
    public static boolean showsExpiry(ServerFacts server) {
        EnsembleStatus status = server.ensemble();
        return status == null || status.rank() == 0;
    }

    /** Groups the sessions by their expiry time, the earliest first. */
    public static Map<Long, List<SessionFacts>> byExpiry(List<SessionFacts> sessions) {
        return sessions.stream()
                .collect(Collectors.groupingBy(SessionFacts::expireAtMillis, TreeMap::new, Collectors.toList()));
    }
}
