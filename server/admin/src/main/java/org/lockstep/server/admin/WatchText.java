package org.lockstep.server.admin;

import static org.lockstep.server.admin.DumpText.hex;
import static org.lockstep.server.admin.DumpText.indented;

import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.wire.ClientText;

/** {@code wchs}, {@code wchc} and {@code wchp}. They tell of the data table only, as in ZooKeeper. */
final class WatchText {
    private WatchText() {}

    static String summary(ServerFacts server) {
        ServerFacts.WatchCounts counts = server.dataWatchCounts();
        return counts.connections() + " connections watching " + counts.paths() + " paths\nTotal watches:" + counts.watches() + "\n";
    }

    static Iterator<String> bySession(ServerFacts server) {
        return listing(server.dataWatchesBySession(), new Grouping(watch -> hex(watch.sessionId()), SessionPath::path));
    }

    static Iterator<String> byPath(ServerFacts server) {
        return listing(server.dataWatchesByPath(), new Grouping(SessionPath::path, watch -> hex(watch.sessionId())));
    }

    private static Iterator<String> listing(WatchCursor cursor, Grouping grouping) {
        Iterable<List<SessionPath>> batches =
            Stream.generate(() -> SessionPath.nextBatch(cursor)).takeWhile(batch -> !batch.isEmpty())::iterator;
        return Lines.concat(List.of(Lines.flatMap(batches, batch -> Lines.map(batch, grouping::format)), Lines.of("\n")));
    }

    /** Puts a heading before the first watch of each group. */
    private static final class Grouping {
        private final Function<SessionPath, String> heading;
        private final Function<SessionPath, String> item;
        private String current;

        Grouping(Function<SessionPath, String> heading, Function<SessionPath, String> item) {
            this.heading = heading;
            this.item = item;
        }

        String format(SessionPath watch) {
            String previous = current;
            current = heading.apply(watch);
            return (current.equals(previous) ? "" : ClientText.inOneLine(current) + "\n") + indented(item.apply(watch));
        }
    }
}
