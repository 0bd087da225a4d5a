package org.lockstep.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    private static final LogTail.FilePlace NO_PLACE = new LogTail.FilePlace(null, 0);

    private final Set<Path> directories = new LinkedHashSet<>();
    private final Map<Path, LogTail.FilePlace> places = new HashMap<>();
    private final long needed;

    /**
     * What the logs have after a transaction.
     *
     * @param best of the server that would win an election; null if no log was read
     * @param doubt why acknowledged writes may be missing from it; null if none can be
     * @param unread why each of the other logs was not read
     */
    record Tails(@Nullable LogTail best, @Nullable String doubt, List<String> unread) {}

    /** Counts a directory once, and not at all if its {@code myid} names an observer. */
    OldLogs(List<Path> given, OldEnsemble old) throws IOException {
        needed = old.votersInEveryQuorum();
        for (Path directory : given) {
            if (!isOfObserver(directory, old)) {
                directories.add(Files.exists(directory) ? directory.toRealPath() : directory);
            }
        }
    }

    private static boolean isOfObserver(Path directory, OldEnsemble old) throws IOException {
        Path myid = directory.resolve("myid");
        String id = Files.isReadable(myid) ? Files.readString(myid).strip() : "";
        return old.servers().stream()
                .anyMatch(server -> !server.isVoter() && id.equals(Long.toString(server.id())));
    }

    /** Why these logs cannot show every acknowledged write, even if all are readable; null if they can. */
    @Nullable
    String shortage() {
        return shortage(directories.size());
    }

    private @Nullable String shortage(int available) {
        return available >= needed
                ? null
                : "the transaction logs of " + needed + " old voters are needed, but " + available + " can be read";
    }

    /** Reads up to {@code zxid} while the servers run, so that little is left once they have stopped. */
    void skipTo(long zxid) {
        directories.forEach(LogTail::filesIn);
        directories.forEach(directory -> places.put(directory, LogTail.placeBehind(directory, zxid)));
    }

    /** @param zxid a committed transaction */
    Tails after(long zxid) {
        LogTail best = null;
        boolean reachesZxid = false;
        List<String> unread = new ArrayList<>();
        for (Path directory : directories) {
            try {
                LogTail tail = LogTail.behind(directory, zxid, places.getOrDefault(directory, NO_PLACE));
                reachesZxid |= tail.lastZxid() >= zxid;
                best = best == null || tail.winsAgainst(best) ? tail : best;
            } catch (ZooKeeperDataException e) {
                unread.add(String.valueOf(e.getMessage()));
            }
        }
        String doubt = shortage(directories.size() - unread.size());
        if (doubt == null && !reachesZxid) {
            doubt = "the transaction logs are outdated: none reaches zxid " + ZooKeeperData.hex(zxid);
        }
        return new Tails(best, doubt, unread);
    }
}
