package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Chooses the backup to restore from a directory. */
@NullMarked
final class BackupChoice {
    private BackupChoice() {}

    /**
     * Returns the newest backup that covers {@code point}. If none does, returns the closest one, whose restore then
     * says what is missing.
     *
     * @param remarks receives the list of backups if the operator has to choose
     * @throws ZooKeeperDataException in that case
     */
    static Path choose(Path directory, Restore.Point point, Progress progress, Consumer<String> remarks)
            throws IOException {
        List<Path> files = BackupFiles.list(directory);
        if (files.isEmpty()) {
            throw new IOException(BackupFiles.noneIn(directory));
        }
        refuseZooKeeperLogs(directory);
        requireOneHistory(files, point, progress, remarks);
        Path highest = files.get(files.size() - 1);
        List<Path> states = statesByAge(files);
        if (states.isEmpty()) {
            return highest;
        }
        Path best = states.get(0);
        long bestReach = -1;
        for (int i = states.size() - 1; i >= 0; i--) {
            Path state = states.get(i);
            if (BackupFiles.zxidOf(state) > point.zxid() || startMillis(state).orElse(0) > point.timeMillis()) {
                continue;
            }
            try {
                Moment last = BackupExtent.read(state).last();
                if (last.zxid() >= point.zxid() || last.timeMillis() >= point.timeMillis()) {
                    return state;
                }
                long reach = isByTime(point) ? last.timeMillis() : last.zxid();
                if (reach > bestReach) {
                    best = state;
                    bestReach = reach;
                }
            } catch (IOException e) {
                if (bestReach < 0) {
                    return state; // an older backup would silently lose writes
                }
                remarks.accept("ignored an older backup: " + Verification.unreadable(state, e));
            }
        }
        return point.equals(Restore.Point.LATEST) && BackupFiles.zxidOf(highest) > bestReach ? highest : best;
    }

    /** A time means the same in every history, so for a time only the backups that cover it have to agree. */
    private static void requireOneHistory(
            List<Path> files, Restore.Point point, Progress progress, Consumer<String> remarks) {
        boolean isByTime = isByTime(point);
        List<Path> candidates = files.stream()
                .filter(file -> !isByTime || covers(file, point.timeMillis()))
                .toList();
        String conflict = candidates.size() < 2 ? null : new HistoryCheck(progress, remarks).conflictIn(candidates);
        if (conflict != null) {
            candidates.stream()
                    .map(BackupSummary::of)
                    .sorted(Comparator.comparingLong(BackupSummary::lastMillis))
                    .forEach(backup -> remarks.accept(backup.toString()));
            boolean timeCanHelp = !isByTime && files.stream().anyMatch(BackupFiles::hasStateName);
            throw new ZooKeeperDataException(conflict + ". Nothing was written; give one of the files above in place of"
                    + " the directory" + (timeCanHelp ? ", or use --to-time" : ""));
        }
    }

    private static boolean isByTime(Restore.Point point) {
        return point.timeMillis() != Long.MAX_VALUE;
    }

    private static boolean covers(Path file, long timeMillis) {
        BackupReport.Range range = BackupSummary.of(file).range();
        return range != null
                && range.first().timeMillis() <= timeMillis
                && timeMillis <= range.last().timeMillis();
    }

    /** ZooKeeper's newest snapshot can be weeks behind its logs. */
    private static void refuseZooKeeperLogs(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            if (files.anyMatch(file -> String.valueOf(file.getFileName()).matches("log\\.[0-9a-f]{1,16}"))) {
                throw new ZooKeeperDataException(directory
                        + " has ZooKeeper's transaction logs, which a restore does not replay; start the servers on that"
                        + " data (docs/tasks/migration.md#in-place), or give one backup file to do without the logs");
            }
        }
    }

    /** The state files among {@code files}, oldest first. An unreadable one stays behind the file before it. */
    static List<Path> statesByAge(List<Path> files) {
        Map<Path, Long> starts = new LinkedHashMap<>();
        long millis = 0;
        for (Path file : files) {
            if (BackupFiles.hasStateName(file)) {
                millis = startMillis(file).orElse(millis);
                starts.put(file, millis);
            }
        }
        return starts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static OptionalLong startMillis(Path state) {
        try {
            return OptionalLong.of(KeptState.headOf(state).timeMillis());
        } catch (IOException reportedByTheReplay) {
            return OptionalLong.empty();
        }
    }
}
