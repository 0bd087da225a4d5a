package org.lockstep.server.admin;

import java.util.ArrayList;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.lockstep.wire.ClientText;

/**
 * {@code dump}: the sessions and ephemerals of the whole ensemble, and this server's connections. A session's ephemerals are
 * read only when the output reaches them.
 */
final class DumpText {
    private DumpText() {}

    static Iterator<String> dump(ServerFacts server) {
        List<SessionFacts> sessions = server.sessions();
        return Lines.concat(List.of(
            Lines.headed("SessionTracker dump:\n", sessions(server, sessions)),
            Lines.headed("ephemeral nodes dump:\n", ephemerals(server, sessions)),
            Lines.headed("Connections dump:\n", connections(server))));
    }

    private static Iterator<String> sessions(ServerFacts server, List<SessionFacts> sessions) {
        if (SessionFacts.showsExpiry(server)) {
            return buckets("Session", SessionFacts.byExpiry(sessions), session -> hex(session.id()));
        }
        return Lines.headed("Global Sessions(" + sessions.size() + "):\n",
            Lines.map(sessions, session -> hex(session.id()) + "\t" + session.timeoutMillis() + "ms\n"));
    }

    private static Iterator<String> ephemerals(ServerFacts server, List<SessionFacts> sessions) {
        List<SessionFacts> owners = sessions.stream().filter(SessionFacts::hasEphemerals).toList();
        return Lines.headed("Sessions with Ephemerals (" + owners.size() + "):\n", Lines.flatMap(owners,
            owner -> Lines.headed(hex(owner.id()) + ":\n", Lines.map(server.ephemeralsOf(owner.id()), DumpText::indented))));
    }

    private static Iterator<String> connections(ServerFacts server) {
        Map<Long, List<String>> connections = new TreeMap<>();
        server.forEachConnection(connection -> connections.computeIfAbsent(connection.expireAtMillis(), at -> new ArrayList<>())
            .add("ip: " + StatText.address(connection) + " sessionId: " + hex(connection.sessionId())));
        return buckets("Connections", connections, line -> line);
    }

    private static <T> Iterator<String> buckets(String name, Map<Long, List<T>> buckets, Function<T, String> text) {
        int total = buckets.values().stream().mapToInt(List::size).sum();
        return Lines.headed(name + " Sets (" + buckets.size() + ")/(" + total + "):\n", Lines.flatMap(buckets.entrySet(),
            bucket -> Lines.headed(bucket.getValue().size() + " expire at " + new Date(bucket.getKey()) + ":\n",
                Lines.map(bucket.getValue(), text.andThen(DumpText::indented)))));
    }

    static String indented(String text) {
        return "\t" + ClientText.inOneLine(text) + "\n";
    }

    static String hex(long sessionId) {
        return "0x" + Long.toHexString(sessionId);
    }
}
