package org.lockstep.bench.servers;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Periodic;

/**
 * Counts Apache ZooKeeper's snapshots and keeps only the latest three, with their logs. Its own purge runs hourly at
 * most, and a saturated server fills a volume within minutes. Does nothing in Lockstep's directories.
 */
@NullMarked
public final class SnapshotPurge implements Closeable {
    private static final int SNAPSHOTS_KEPT = 3;
    private static final int PAUSE_MILLIS = 500;

    private final Set<Path> seen = ConcurrentHashMap.newKeySet();
    private final Periodic purge;

    public SnapshotPurge(Side side, List<Path> dataDirectories) {
        List<Path> directories = side == Side.APACHE ? dataDirectories : List.of();
        purge = new Periodic("snapshot-purge", PAUSE_MILLIS, () -> {
            for (Path directory : directories) {
                seen.addAll(purge(directory.resolve("version-2")));
            }
        });
    }

    /** How many snapshots all servers have begun so far. */
    public int snapshots() {
        return seen.size();
    }

    @Override
    public void close() throws IOException {
        purge.close();
    }

    /** Returns the snapshots that it found. */
    static List<Path> purge(Path directory) throws IOException {
        List<Path> snapshots = newestFirst(directory, "snapshot.");
        if (snapshots.size() > SNAPSHOTS_KEPT) {
            long oldestKept = zxid(snapshots.get(SNAPSHOTS_KEPT - 1));
            List<Path> obsolete = new ArrayList<>(snapshots.subList(SNAPSHOTS_KEPT, snapshots.size()));
            // The last log that begins before a snapshot may reach beyond it.
            newestFirst(directory, "log.").stream()
                    .filter(log -> zxid(log) <= oldestKept)
                    .skip(1)
                    .forEach(obsolete::add);
            for (Path file : obsolete) {
                Files.delete(file);
            }
        }
        return snapshots;
    }

    private static List<Path> newestFirst(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> name(file).matches(Pattern.quote(prefix) + "\\p{XDigit}+"))
                    .sorted(Comparator.comparingLong(SnapshotPurge::zxid).reversed())
                    .toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static long zxid(Path file) {
        return Long.parseLong(name(file).substring(name(file).indexOf('.') + 1), 16);
    }
}
