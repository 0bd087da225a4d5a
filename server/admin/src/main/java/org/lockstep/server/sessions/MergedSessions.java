package org.lockstep.server.sessions;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Fields;

/** Combines what the servers {@linkplain SessionSearch know} about each session. */
@NullMarked
public final class MergedSessions {
    private static final List<String> NAMES = List.of(
            "address", "server", "user", "timeout_ms", "last_contact", "ephemerals", "watches", "ended", "reason");
    /** The server of the last handshake knows most. */
    private static final Comparator<Fields> BEST_FIRST = Comparator.comparingLong(
                    (Fields row) -> row.number("last_contact"))
            .thenComparing(row -> row.has("user"))
            .reversed();

    private MergedSessions() {}

    /**
     * Returns the rows by session id. What nobody has observed is null.
     *
     * @param answers by server id
     */
    public static SortedMap<Long, Map<String, @Nullable Object>> of(Map<Integer, Fields> answers) {
        Map<Long, List<Fields>> reports = new TreeMap<>();
        for (Fields answer : answers.values()) {
            for (Fields row : answer.objects("sessions")) {
                reports.computeIfAbsent(row.number("id"), id -> new ArrayList<>())
                        .add(row);
            }
        }
        SortedMap<Long, Map<String, @Nullable Object>> merged = new TreeMap<>();
        reports.forEach((id, rows) -> {
            // A server that still lists an ended session is only behind.
            boolean hasEnded = rows.stream().anyMatch(row -> row.has("ended"));
            List<Fields> current = rows.stream()
                    .filter(row -> row.has("ended") == hasEnded)
                    .sorted(BEST_FIRST)
                    .toList();
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("id", SessionFilter.format(id));
            Object state = first(current, "state");
            boolean ownerAnswered =
                    first(current, "server") instanceof Number serverId && answers.containsKey(serverId.intValue());
            row.put("state", state != null ? state : ownerAnswered ? "disconnected" : "unchecked");
            NAMES.forEach(name -> row.put(name, first(current, name)));
            merged.put(id, row);
        });
        return merged;
    }

    private static @Nullable Object first(List<Fields> rows, String name) {
        return rows.stream()
                .filter(row -> row.has(name))
                .findFirst()
                .map(row -> row.map().get(name))
                .orElse(null);
    }
}
