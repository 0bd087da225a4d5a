package org.lockstep.server.sessions;

import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.admin.ServerFacts;

/**
 * One server's answer to a search for sessions, in the order of their ids. The main event loop only copies, and
 * describes a small batch at a time.
 */
@NullMarked
public final class SessionSearch {
    public static final String OLDEST_CLOSED = "oldest_closed";
    public static final String OLDEST_EXPIRED = "oldest_expired";

    private static final int BATCH = 250;

    private SessionSearch() {}

    /** The question for a page of all live sessions, or of the live and ended ones of an address. */
    public static Map<String, Object> page(String address, long afterId, int limit) {
        return Map.of("address", address, "after", afterId, "limit", limit);
    }

    /** The question for certain sessions, live or ended. */
    public static Map<String, Object> ids(List<Long> sessionIds) {
        return Map.of("ids", sessionIds, "after", Long.MIN_VALUE, "limit", sessionIds.size());
    }

    /** Null if this server is not serving or is read-only, because its sessions may then be outdated. */
    public static @Nullable Map<String, Object> answer(Facts facts, Fields question) {
        long[] live = facts.ask(
                server -> server.isServing() && !server.mode().equals("read-only") ? server.sessionIds() : null);
        if (live == null) {
            return null;
        }
        long[] ids = question.has("ids") ? askedIds(question) : live;
        Arrays.sort(ids);
        long afterId = question.number("after");
        long limit = question.number("limit");
        SessionFilter filter = SessionFilter.parse(question.text("address"));
        Predicate<SessionDetails> wanted = filter instanceof SessionFilter.ByAddress address
                ? address::matches
                : session -> Arrays.binarySearch(ids, session.id()) >= 0;

        Map<Long, SessionDetails> found = new TreeMap<>();
        long[] rest = LongStream.of(ids).filter(id -> id > afterId).toArray();
        for (int from = 0; from < rest.length && found.size() < limit; from += BATCH) {
            long[] batch = Arrays.copyOfRange(rest, from, Math.min(rest.length, from + BATCH));
            List<SessionDetails> described = facts.ask(server -> LongStream.of(batch)
                    .mapToObj(server::sessionDetails)
                    .filter(Objects::nonNull)
                    .toList());
            if (described == null) {
                return null;
            }
            described.stream().filter(wanted).forEach(session -> found.put(session.id(), session));
        }
        // These come last, so that a session that ends meanwhile is still found.
        List<SessionDetails> ended = facts.ask(ServerFacts::endedSessions);
        if (ended == null) {
            return null;
        }
        ended.stream()
                .filter(session -> session.id() > afterId && wanted.test(session))
                .forEach(session -> found.put(session.id(), session));
        return Map.of(
                "sessions",
                found.values().stream()
                        .limit(limit)
                        .map(SessionSearch::describe)
                        .toList(),
                OLDEST_CLOSED,
                oldestEnd(ended, false),
                OLDEST_EXPIRED,
                oldestEnd(ended, true));
    }

    /** 0 if there is none. Each kind has its own share of memory, so they reach back differently. */
    private static long oldestEnd(List<SessionDetails> ended, boolean isExpiry) {
        return ended.stream()
                .map(session -> Objects.requireNonNull(session.end()))
                .filter(end -> end.isExpiry() == isExpiry)
                .mapToLong(SessionDetails.End::timeMillis)
                .min()
                .orElse(0);
    }

    private static long[] askedIds(Fields question) {
        return question.list("ids").stream()
                .mapToLong(id -> ((Number) id).longValue())
                .toArray();
    }

    /** Leaves out what this server does not know. */
    private static Map<String, Object> describe(SessionDetails session) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", session.id());
        if (session.timeoutMillis() > 0) {
            fields.put("timeout_ms", session.timeoutMillis());
        }
        if (session.serverId() != 0) {
            fields.put("server", session.serverId());
        }
        String host = session.host();
        SessionDetails.Client client = session.client();
        if (host != null) {
            fields.put("address", client == null ? host : NetUtil.toSocketAddressString(host, client.port()));
        }
        if (client != null) {
            fields.put("user", client.users());
            if (client.lastContactMillis() > 0) {
                fields.put("last_contact", client.lastContactMillis());
            }
        }
        SessionDetails.End end = session.end();
        if (end != null) {
            fields.put("state", end.isExpiry() ? "expired" : "closed");
            fields.put("ended", end.timeMillis());
            if (!end.reason().isEmpty()) {
                fields.put("reason", end.reason());
            }
            return fields;
        }
        fields.put("ephemerals", session.ephemeralCount());
        if (client != null && client.isConnected()) {
            fields.put("state", "connected");
            fields.put("watches", client.watchCount());
        }
        return fields;
    }
}
