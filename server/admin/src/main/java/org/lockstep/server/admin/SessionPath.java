package org.lockstep.server.admin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A path that a session watches or owns. The string is shared with the state, so a list of these is small. */
@NullMarked
public record SessionPath(String path, long sessionId) {
    /** This server's data watches. Those of one path are adjacent. */
    public static List<SessionPath> dataWatches(ServerFacts server) {
        List<SessionPath> watches = new ArrayList<>();
        server.forEachDataWatch((path, sessionId) -> watches.add(new SessionPath(path, sessionId)));
        return watches;
    }

    /** Groups the paths by session. */
    public static Map<Long, List<SessionPath>> bySession(List<SessionPath> paths) {
        return paths.stream()
                .collect(Collectors.groupingBy(SessionPath::sessionId, LinkedHashMap::new, Collectors.toList()));
    }

    /** Groups adjacent entries with the same path. Each group is a view that is created when it is reached. */
    public static Iterable<List<SessionPath>> byPath(List<SessionPath> paths) {
        return () -> Stream.iterate(0, start -> start < paths.size(), start -> endOfGroup(paths, start))
                .map(start -> paths.subList(start, endOfGroup(paths, start)))
                .iterator();
    }

    private static int endOfGroup(List<SessionPath> paths, int start) {
        int end = start + 1;
        while (end < paths.size() && paths.get(end).path.equals(paths.get(start).path)) {
            end++;
        }
        return end;
    }
}
