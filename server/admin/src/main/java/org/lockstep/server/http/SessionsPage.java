package org.lockstep.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.sessions.Ephemerals;
import org.lockstep.server.sessions.MergedSessions;
import org.lockstep.server.sessions.SessionFilter;
import org.lockstep.server.sessions.SessionSearch;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;

/**
 * Answers {@code /page/sessions?find=…&after=…&limit=…}, for the page and {@code lockstep sessions}.
 *
 * <p>Addresses are open to everybody, as in {@code connections}. Paths need the permissions that {@code history} needs.
 * Neither of those names users, so only the super user sees them.
 */
@NullMarked
public final class SessionsPage {
    public static final String URL = "/page/sessions";
    public static final int DEFAULT_LIMIT = 100;
    public static final int LIMIT_MAX = 1_000;

    private static final int PATHS_MAX = 100;
    /** A trouble that begins this long before a session's last contact may be why there was none later. */
    private static final long MARGIN_MILLIS = 2_000;

    private static final String TOPIC = "sessions";

    private final Facts facts;
    private final PeerQueries peers;
    private final EventsPage events;

    /** @param pathRefusal why this caller may see no path; null if ACLs decide */
    private record Caller(Identities identities, CommandPages.@Nullable Failure pathRefusal) {}

    /** Becomes the response. */
    private static final class Refusal extends Exception {
        private final transient Answer answer;

        Refusal(int status, String message) {
            answer = Answer.error(status, message);
        }
    }

    SessionsPage(Facts facts, PeerQueries peers, EventsPage events) {
        this.facts = facts;
        this.peers = peers;
        this.events = events;
        peers.register(TOPIC, question -> SessionSearch.answer(facts, question));
    }

    /** Null if {@code query} is for something else. */
    @Nullable
    Answer answer(Query query) {
        try {
            return query.path().equals(URL) ? Answer.json(200, search(query, caller(query))) : null;
        } catch (Refusal e) {
            return e.answer;
        }
    }

    private Caller caller(Query query) throws Refusal {
        ServerConfig config = served(facts.ask(ServerFacts::config));
        SignedIn who = SignedIn.of(query, config);
        if (who == null) {
            throw new Refusal(401, "authentication failed: a user and a password are required");
        }
        return new Caller(who.withoutAddress(), Admission.refusal(config, query));
    }

    private Map<String, @Nullable Object> search(Query query, Caller caller) throws Refusal {
        String text = query.parameters().getOrDefault("find", "");
        SessionFilter filter = SessionFilter.parse(text);
        long limit = query.parameters().containsKey("limit") ? query.number("limit", 0) : DEFAULT_LIMIT;
        String after = query.parameters().get("after");
        Long afterId = after == null ? Long.valueOf(Long.MIN_VALUE) : SessionFilter.parseId(after);
        if (filter == null) {
            throw new Refusal(400, "give a session id, an IP address or the path of a znode");
        }
        if (limit < 1 || limit > LIMIT_MAX || afterId == null) {
            throw new Refusal(400, "limit must be from 1 to " + LIMIT_MAX + ", and after must be a session id");
        }
        if (filter instanceof SessionFilter.ById byId) {
            return one(byId.sessionId(), caller);
        }
        if (filter instanceof SessionFilter.ByPath byPath) {
            return owners(byPath.path(), (int) limit, caller);
        }
        PeerQueries.Answers answers = served(peers.askAll(TOPIC, SessionSearch.page(text, afterId, (int) limit + 1)));
        List<Map<String, @Nullable Object>> rows =
                List.copyOf(MergedSessions.of(answers.byServer()).values());
        boolean hasMore = rows.size() > limit;
        Map<String, @Nullable Object> data = response(hasMore ? rows.subList(0, (int) limit) : rows, answers, caller);
        data.put("next", hasMore ? rows.get((int) limit - 1).get("id") : null);
        return data;
    }

    private Map<String, @Nullable Object> one(long sessionId, Caller caller) throws Refusal {
        PeerQueries.Answers answers = served(peers.askAll(TOPIC, SessionSearch.ids(List.of(sessionId))));
        Map<String, @Nullable Object> row =
                MergedSessions.of(answers.byServer()).get(sessionId);
        Map<String, @Nullable Object> data = response(row == null ? List.of() : List.of(row), answers, caller);
        Fields session = Fields.of(row);
        if (session.has("ended")) {
            long endMillis = session.number("ended");
            long silentSince = session.has("last_contact")
                    ? Math.min(endMillis, session.number("last_contact"))
                    : endMillis - session.number("timeout_ms");
            Map<String, Object> around = served(events.between(silentSince - MARGIN_MILLIS, endMillis));
            around.put("from", silentSince - MARGIN_MILLIS);
            around.put("to", endMillis);
            data.put("before_end", around);
        } else if (row != null && caller.pathRefusal() == null) {
            data.put(
                    "paths", served(facts.ask(self -> Ephemerals.of(self, sessionId, PATHS_MAX, caller.identities()))));
        }
        return data;
    }

    private Map<String, @Nullable Object> owners(String path, int limit, Caller caller) throws Refusal {
        if (caller.pathRefusal() != null) {
            throw new Refusal(
                    caller.pathRefusal().status(), caller.pathRefusal().message());
        }
        served(facts.ask(self -> self.isServing() ? Boolean.TRUE : null));
        Ephemerals.Owners owners = served(Ephemerals.at(facts, path, limit, caller.identities()));
        switch (owners.error()) {
            case ErrorCode.OK, ErrorCode.NO_NODE -> {}
            case ErrorCode.NO_AUTH -> throw new Refusal(403, "that needs the READ permission on the znode");
            default -> throw new Refusal(409, "the znode has too many children to list; give the path of one");
        }
        List<Long> ids =
                owners.znodes().stream().map(Ephemerals.Owned::sessionId).toList();
        PeerQueries.Answers answers = served(peers.askAll(TOPIC, SessionSearch.ids(ids)));
        SortedMap<Long, Map<String, @Nullable Object>> sessions = MergedSessions.of(answers.byServer());
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Ephemerals.Owned znode : owners.znodes()) {
            String state =
                    !znode.isReadable() ? "not readable" : znode.sessionId() == 0 ? "not ephemeral" : "unchecked";
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("id", znode.sessionId() == 0 ? null : SessionFilter.format(znode.sessionId()));
            row.put("state", state);
            row.putAll(sessions.getOrDefault(znode.sessionId(), Map.of()));
            row.put("znode", znode.path());
            rows.add(row);
        }
        Map<String, @Nullable Object> data = response(rows, answers, caller);
        data.put("znodes", owners.error() == ErrorCode.NO_NODE ? null : owners.count());
        return data;
    }

    private Map<String, @Nullable Object> response(
            List<Map<String, @Nullable Object>> rows, PeerQueries.Answers answers, Caller caller) throws Refusal {
        boolean showsUsers =
                caller.pathRefusal() == null && caller.identities().ids().contains(DigestAuth.SUPER);
        if (!showsUsers) {
            rows.forEach(row -> row.put("user", null));
        }
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("sessions", rows);
        data.put("live", served(facts.ask(ServerFacts::sessionCount)));
        data.put("shows_users", showsUsers);
        data.put("missing", answers.missing());
        for (String name : List.of(SessionSearch.OLDEST_CLOSED, SessionSearch.OLDEST_EXPIRED)) {
            data.put(
                    name,
                    answers.byServer().values().stream()
                            .map(answer -> answer.number(name))
                            .filter(millis -> millis > 0)
                            .min(Long::compare)
                            .orElse(null));
        }
        return data;
    }

    private static <T> T served(@Nullable T answer) throws Refusal {
        if (answer == null) {
            throw new Refusal(503, CommandPages.NOT_SERVING);
        }
        return answer;
    }
}
