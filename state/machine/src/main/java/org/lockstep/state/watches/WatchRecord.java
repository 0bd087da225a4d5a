package org.lockstep.state.watches;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteWriter;

/** Writes a connection's watches as the setWatches2 record that its client would send after reconnecting. */
@NullMarked
public final class WatchRecord {
    private WatchRecord() {}

    /**
     * Returns an empty array if the connection has no watches.
     *
     * @param zxid the connection has been sent all events up to this one
     * @param exists whether a client finds a znode at a path; it must agree with setWatches, or a watch fires
     */
    public static byte[] of(Watches watches, Watcher watcher, long zxid, Predicate<String> exists) {
        WatcherState state = watches.find(watcher);
        if (state == null || state.dataWatches.size() + state.childWatches.size() == 0) {
            return new byte[0];
        }
        Map<Boolean, List<String>> dataByExistence = paths(state, state.dataWatches, PathWatches.STANDARD).stream()
                .collect(Collectors.partitioningBy(exists));
        return new JuteWriter()
                .writeLong(zxid)
                .writeStrings(dataByExistence.getOrDefault(true, List.of()))
                .writeStrings(dataByExistence.getOrDefault(false, List.of()))
                .writeStrings(paths(state, state.childWatches, PathWatches.STANDARD))
                .writeStrings(paths(state, state.dataWatches, PathWatches.PERSISTENT))
                .writeStrings(paths(state, state.dataWatches, PathWatches.RECURSIVE))
                .toByteArray();
    }

    private static List<String> paths(WatcherState state, WatchedPaths table, int mode) {
        List<String> paths = new ArrayList<>();
        for (int i = 0; i < table.size(); i++) {
            PathWatches onPath = table.get(i);
            if ((onPath.modes(state.id) & mode) != 0) {
                paths.add(onPath.path());
            }
        }
        return paths;
    }
}
