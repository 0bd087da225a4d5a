package org.lockstep.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.SessionFacts;
import org.lockstep.server.admin.SessionPath;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.wire.MemoryShare;

/** The commands that list every ephemeral or every watch, with {@linkplain MaskedPaths masked} paths. */
@NullMarked
final class PathListings {
    /** How many paths are masked together. One task of the main event loop fetches about as many ephemerals. */
    private static final int BATCH = 4096;

    /** So many pairs of mask and session are kept until the end of a listing. Further ones get the root's mask. */
    private static final long MAX_MASKED = MemoryShare.ADMIN_ANSWER.ofHeap() / 256;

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
        ArrayFields fields = new ArrayFields(json);
        while (owners.hasNext()) {
            List<SessionPath> ephemerals = answered(facts.ask(server -> nextEphemerals(server, owners)));
            writeBySession(mask(facts, query, ephemerals), fields);
        }
        fields.end();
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
        WatchCursor cursor = answered(facts.ask(ServerFacts::dataWatchesBySession));
        ArrayFields fields = new ArrayFields(json);
        List<SessionPath> batch;
        while (!(batch = nextWatches(facts, query, cursor)).isEmpty()) {
            writeBySession(batch, fields);
        }
        fields.end();
        json.writeEndObject();
    }

    static void watchesByPath(Facts facts, Query query, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("path_to_session_ids");
        WatchCursor cursor = answered(facts.ask(ServerFacts::dataWatchesByPath));
        ArrayFields fields = new ArrayFields(json);
        // Paths with the same mask need not be adjacent, and a field must not repeat.
        Map<SessionPath, Integer> maskedCounts =
                new TreeMap<>(Comparator.comparing(SessionPath::path).thenComparingLong(SessionPath::sessionId));
        List<SessionPath> batch;
        while (!(batch = nextWatches(facts, query, cursor)).isEmpty()) {
            for (SessionPath watch : batch) {
                if (!watch.path().endsWith(Secrets.MASK)) {
                    fields.in(watch.path()).writeNumber(watch.sessionId());
                } else if (maskedCounts.size() < MAX_MASKED || maskedCounts.containsKey(watch)) {
                    maskedCounts.merge(watch, 1, Integer::sum);
                } else {
                    maskedCounts.merge(new SessionPath("/" + Secrets.MASK, watch.sessionId()), 1, Integer::sum);
                }
            }
        }
        for (Map.Entry<SessionPath, Integer> masked : maskedCounts.entrySet()) {
            for (int i = 0; i < masked.getValue(); i++) {
                fields.in(masked.getKey().path()).writeNumber(masked.getKey().sessionId());
            }
        }
        fields.end();
        json.writeEndObject();
    }

    private static List<SessionPath> nextWatches(Facts facts, Query query, WatchCursor cursor) throws IOException {
        return mask(facts, query, answered(facts.ask(server -> SessionPath.nextBatch(cursor))));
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

    private static void writeBySession(List<SessionPath> paths, ArrayFields fields) throws IOException {
        for (SessionPath entry : paths) {
            fields.in(Long.toString(entry.sessionId())).writeString(entry.path());
        }
    }

    private static <T> T answered(@Nullable T answer) throws IOException {
        if (answer == null) {
            throw new IOException("the server stopped serving");
        }
        return answer;
    }

    /** Writes fields whose values are arrays, one element at a time. */
    private static final class ArrayFields {
        private final JsonGenerator json;
        private @Nullable String current;

        ArrayFields(JsonGenerator json) {
            this.json = json;
        }

        /** Begins this field, unless it is the current one. */
        JsonGenerator in(String name) throws IOException {
            if (!name.equals(current)) {
                end();
                json.writeArrayFieldStart(name);
                current = name;
            }
            return json;
        }

        void end() throws IOException {
            if (current != null) {
                json.writeEndArray();
            }
        }
    }
}
