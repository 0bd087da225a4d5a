package org.lockstep.server.admin;

import static org.lockstep.server.admin.DumpText.hex;
import static org.lockstep.server.admin.DumpText.indented;

import java.util.Iterator;
import java.util.List;

/** {@code wchs}, {@code wchc} and {@code wchp}. They tell of the data table only, as in ZooKeeper. */
final class WatchText {
    private WatchText() {}

    static String summary(ServerFacts server) {
        ServerFacts.WatchCounts counts = server.dataWatchCounts();
        return counts.connections() + " connections watching " + counts.paths() + " paths\nTotal watches:" + counts.watches() + "\n";
    }

    static Iterator<String> bySession(ServerFacts server) {
        return ended(Lines.flatMap(SessionPath.bySession(SessionPath.dataWatches(server)).values(),
            group -> Lines.headed(hex(group.get(0).sessionId()) + "\n", Lines.map(group, watch -> indented(watch.path())))));
    }

    static Iterator<String> byPath(ServerFacts server) {
        return ended(Lines.flatMap(SessionPath.byPath(SessionPath.dataWatches(server)),
            group -> Lines.headed(group.get(0).path() + "\n", Lines.map(group, watch -> indented(hex(watch.sessionId()))))));
    }

    private static Iterator<String> ended(Iterator<String> lines) {
        return Lines.concat(List.of(lines, Lines.of("\n")));
    }
}
