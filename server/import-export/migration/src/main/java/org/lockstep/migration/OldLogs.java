package org.lockstep.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.LogTail;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * The transaction logs of the old voters. ZooKeeper acknowledges a write without waiting for observers, so only these
 * logs show whether the copy has all of them.
 */
@NullMarked
final class OldLogs {
    /** The {@code myid} of each directory; empty if it has none, like a separate {@code dataLogDir}. */
    private final Map<Path, String> ids = new LinkedHashMap<>();

    private final Map<Path, LogTail.FilePlace> places = new HashMap<>();
    private final Set<String> observers;
    private final long needed;
    /** A log counts only if it reaches this committed transaction, which an old copy does not. */
    private long recentZxid;

    /**
     * What the logs have after a transaction.
     *
     * @param best of the server that would win an election; null if no log is current
     * @param doubt why acknowledged writes may be missing from it; null if none can be
     * @param unread why each of the other logs was not read
     */
    record Tails(@Nullable LogTail best, @Nullable String doubt, List<String> unread) {}

    OldLogs(List<Path> given, OldEnsemble old) throws IOException {
        needed = old.votersInEveryQuorum();
        observers = old.servers().stream()
                .filter(server -> !server.isVoter())
                .map(server -> Long.toString(server.id()))
                .collect(Collectors.toSet());
        for (Path directory : given) {
            Path version2 = directory.resolve("version-2");
            Path logs = Files.isDirectory(version2) ? version2 : directory;
            Path myid = logs.endsWith("version-2") ? logs.resolveSibling("myid") : logs.resolve("myid");
            ids.put(
                    Files.exists(logs) ? logs.toRealPath() : logs,
                    Files.isReadable(myid) ? Files.readString(myid).strip() : "");
        }
    }

    /**
     * Reads up to {@code zxid} while the servers run, so that little is left once they have stopped.
     *
     * @return why these logs will not show every acknowledged write; null if they will
     */
    @Nullable
    String skipTo(long zxid) {
        recentZxid = zxid;
        ids.keySet().forEach(LogTail::filesIn);
        ids.keySet().forEach(directory -> places.put(directory, LogTail.placeBehind(directory, zxid)));
        return doubt(places.entrySet().stream()
                .filter(place -> place.getValue().lastZxid() >= zxid)
                .map(Map.Entry::getKey)
                .toList());
    }

    /** @param zxid a committed transaction */
    Tails after(long zxid) {
        recentZxid = recentZxid == 0 ? zxid : recentZxid;
        LogTail best = null;
        List<Path> current = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (Path directory : ids.keySet()) {
            try {
                LogTail tail = LogTail.behind(directory, zxid, places.getOrDefault(directory, LogTail.FilePlace.NONE));
                if (tail.lastZxid() >= recentZxid) {
                    current.add(directory);
                    best = best == null || tail.winsAgainst(best) ? tail : best;
                }
            } catch (ZooKeeperDataException e) {
                unread.add(String.valueOf(e.getMessage()));
            }
        }
        return new Tails(best, doubt(current), unread);
    }

    private @Nullable String doubt(List<Path> current) {
        List<String> found = current.stream().map(ids::get).toList();
        long voters = found.stream()
                .filter(id -> !id.isEmpty() && !observers.contains(id))
                .distinct()
                .count();
        long unnamed = found.stream().filter(String::isEmpty).count();
        long mayBeObservers = Math.min(
                unnamed, observers.stream().filter(id -> !found.contains(id)).count());
        long certain = voters + unnamed - mayBeObservers;
        if (certain >= needed) {
            return null;
        }
        return "the transaction logs of " + needed + " old voters are needed, but " + certain
                + " can be read up to zxid " + ZooKeeperData.hex(recentZxid)
                + (mayBeObservers == 0 ? "" : " (" + mayBeObservers + " more have no myid, and may be observers')");
    }
}
