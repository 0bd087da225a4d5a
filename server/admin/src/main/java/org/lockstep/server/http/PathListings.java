package org.lockstep.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.SessionFacts;
import org.lockstep.server.admin.SessionPath;

/** The commands that list every ephemeral or every watch, with {@linkplain MaskedPaths masked} paths. */
@NullMarked
final class PathListings {
    /** How many paths are masked together. One task of the main event loop fetches about as many ephemerals. */
    private static final int BATCH = 4096;

    private PathListings() {}

    static void dump(Facts facts, Query query, JsonGenerator json) throws IOException {
        List<SessionFacts> sessions = answered(facts.ask(server -> server.isServing() ? server.sessions() : null));
        json.writeObjectFieldStart("expiry_time_to_session_ids");
        if (answered(facts.ask(server -> server.isServing() ? SessionFacts.showsExpiry(server) : null))) {
            for (Map.Entry<Long, List<SessionFacts>> bucket :
                    SessionFacts.byExpiry(sessions).entrySet()) {
                json.writeArrayFieldStart(bucket.getKey().toString());
                for (SessionFacts session : bucket.getValue()) {
                    json.writeNumber(session.id());
                }
                json.writeEndArray();
            }
        }
        json.writeEndObject();
        json.writeObjectFieldStart("session_id_to_ephemeral_paths");
        Iterator<SessionFacts> owners =
                sessions.stream().filter(SessionFacts::hasEphemerals).iterator();
        while (owners.hasNext()) {
            List<SessionPath> ephemerals = answered(facts.ask(server -> nextEphemerals(server, owners)));
            writeBySession(mask(facts, query, ephemerals), json);
        }
        json.writeEndObject();
    }

    private static @Nullable List<SessionPath> nextEphemerals(ServerFacts server, Iterator<SessionFacts> owners) {
        if (!server.isServing()) {
            return null;
        }
        List<SessionPath> ephemerals = new ArrayList<>();
        while (ephemerals.size() < BATCH && owners.hasNext()) {
            long id = owners.next().id();
            server.ephemeralsOf(id).forEach(path -> ephemerals.add(new SessionPath(path, id)));
        }
        return ephemerals;
    }

    static void watchesBySession(Facts facts, Query query, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("session_id_to_watched_paths");
        writeBySession(maskedWatches(facts, query), json);
        json.writeEndObject();
    }

    static void watchesByPath(Facts facts, Query query, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("path_to_session_ids");
        // Paths with the same mask need not be adjacent, and a field must not repeat.
        Map<String, List<SessionPath>> masked = new LinkedHashMap<>();
        for (List<SessionPath> group : SessionPath.byPath(maskedWatches(facts, query))) {
            if (group.get(0).path().endsWith(Secrets.MASK)) {
                masked.computeIfAbsent(group.get(0).path(), path -> new ArrayList<>())
                        .addAll(group);
            } else {
                writeWatchers(group, json);
            }
        }
        for (List<SessionPath> group : masked.values()) {
            writeWatchers(group, json);
        }
        json.writeEndObject();
    }

    private static List<SessionPath> maskedWatches(Facts facts, Query query) throws IOException {
        return mask(facts, query, answered(facts.ask(SessionPath::dataWatches)));
    }

    /**
     * Masks the list in place, before any of it is sent. Otherwise a client could stop reading until a protected znode
     * is deleted, and would then see the names that were below it.
     */
    private static List<SessionPath> mask(Facts facts, Query query, List<SessionPath> paths) throws IOException {
        for (int from = 0; from < paths.size(); from += BATCH) {
            List<SessionPath> batch = paths.subList(from, Math.min(paths.size(), from + BATCH));
            UnaryOperator<String> mask = answered(MaskedPaths.of(
                    facts, query, batch.stream().map(SessionPath::path).toList()));
            batch.replaceAll(entry -> new SessionPath(mask.apply(entry.path()), entry.sessionId()));
        }
        return paths;
    }

    private static void writeBySession(List<SessionPath> paths, JsonGenerator json) throws IOException {
        for (List<SessionPath> group : SessionPath.bySession(paths).values()) {
            json.writeArrayFieldStart(Long.toString(group.get(0).sessionId()));
            for (SessionPath entry : group) {
                json.writeString(entry.path());
            }
            json.writeEndArray();
        }
    }

    private static void writeWatchers(List<SessionPath> group, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart(group.get(0).path());
        for (SessionPath watch : group) {
            json.writeNumber(watch.sessionId());
        }
        json.writeEndArray();
    }

    private static <T> T answered(@Nullable T answer) throws IOException {
        if (answer == null) {
            throw new IOException("the server stopped serving");
        }
        return answer;
    }
}
