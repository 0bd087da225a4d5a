package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Restores a subtree as it was just before its deletion began. Throws the same exceptions as {@link Restore}. */
@NullMarked
public final class Undelete {
    private static final int LISTED_MAX = 10;
    /** A running backup writes at least this often, even if the ensemble is idle. */
    private static final long RUNNING_MILLIS = 15_000;
    /** How far a running backup is usually behind. */
    private static final long LAG_MILLIS = 2000;
    /** A backup that is further behind than this may lack the deletion that the operator means. */
    private static final long STALE_MILLIS = 60_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    private final Path backups;
    private final String path;
    private final Clock clock;
    private final Progress progress;
    private final Consumer<String> out;
    private final Consumer<String> remarks;

    /** @param backups a directory, or one continuous backup */
    public Undelete(
            Path backups, String path, Clock clock, Progress progress, Consumer<String> out, Consumer<String> remarks) {
        this.backups = backups;
        this.path = path;
        this.clock = clock;
        this.progress = progress;
        this.out = out;
        this.remarks = remarks;
    }

    /** @param chosenZxid the first zxid of a deletion or of one of its parts; null if there should be only one */
    public void run(Restore.Target server, @Nullable Long chosenZxid, boolean dryRun)
            throws IOException, InterruptedException {
        long startMillis = clock.millis();
        DeletionSearch.Result search = new DeletionSearch(path, progress, remarks).run(states());
        search.problems().forEach(remarks);
        list(search.deletions());
        Deletion.Part routine = search.largestRoutine();
        if (routine != null) {
            Deletion.Start start = routine.start();
            out.accept("Deletes look routine if as many znodes replace them."
                    + " To undo the largest such series, give its zxid to --deletion:");
            print(routine);
            if (chosenZxid != null && chosenZxid == start.zxid()) {
                restore(server, start, dryRun);
                return;
            }
        }
        undo(server, search, chosenZxid, startMillis, dryRun);
    }

    private void undo(
            Restore.Target server,
            DeletionSearch.Result search,
            @Nullable Long chosenZxid,
            long startMillis,
            boolean dryRun)
            throws IOException {
        List<Deletion> deletions = search.deletions();
        BackupReport.Range range = search.range();
        if (range == null || chosenZxid == null && !search.problems().isEmpty()) {
            throw new IOException("a part of the backups is unreadable, and may hide a deletion"
                    + (deletions.isEmpty() ? "" : "; to undo a listed one anyway, add --deletion ZXID"));
        }
        if (deletions.isEmpty()) {
            throw new ZooKeeperDataException("found no deletion at or below " + path + " " + range
                    + "; check the path and that the backup covers the deletion, or use --subtree with --to-time");
        }
        if (chosenZxid == null) {
            requireCurrent(range.last(), startMillis);
        }
        long zxid = chosenZxid != null ? chosenZxid : onlyStart(onlyCandidate(deletions));
        for (int i = deletions.size() - 1; i >= 0; i--) {
            for (Deletion.Part part : deletions.get(i).parts()) {
                if (part.start().zxid() == zxid) {
                    warn(deletions.get(i), part.start(), range);
                    restore(server, part.start(), dryRun);
                    return;
                }
            }
        }
        throw new ZooKeeperDataException(
                "no deletion begins at " + ZooKeeperData.hex(zxid) + "; give --deletion one of the listed zxids");
    }

    private List<Path> states() throws IOException, InterruptedException {
        if (Files.notExists(backups)) {
            throw new NoSuchFileException(backups.toString());
        }
        List<Path> states = listStates();
        if (states.isEmpty()) {
            throw new ZooKeeperDataException(backups + " has no continuous backup (state.ZXID), which --undelete needs;"
                    + " to restore from a snapshot, use --subtree " + path);
        }
        long writtenMillis =
                BackupFiles.orderOf(states.get(states.size() - 1)).toFile().lastModified();
        if (clock.millis() - writtenMillis < RUNNING_MILLIS) {
            Thread.sleep(LAG_MILLIS);
        }
        return listStates();
    }

    private List<Path> listStates() throws IOException {
        return BackupChoice.statesByAge(
                Files.isDirectory(backups) ? BackupFiles.list(backups) : List.of(BackupFiles.startOf(backups)));
    }

    private void requireCurrent(Moment last, long nowMillis) {
        if (Files.isDirectory(backups) && nowMillis - last.timeMillis() > STALE_MILLIS) {
            throw new ZooKeeperDataException("the backups end at " + time(last.timeMillis())
                    + " and lack any later deletion, so nothing was written; choose a listed one with --deletion ZXID,"
                    + " or restore their last moment with --subtree in place of --undelete");
        }
    }

    /** Smaller deletes before the largest may have been intended, so undoing them must not cost any write. */
    private static long onlyStart(Deletion deletion) {
        long first = deletion.start().zxid();
        long largest = deletion.startOfLargestPart().zxid();
        if (deletion.laterWrites() > 0 && largest != first) {
            throw new ZooKeeperDataException("going back to the first of these deletes would lose later writes to "
                    + znodes(deletion.laterWrites()) + ", so nothing was written; undo the largest with --deletion "
                    + ZooKeeperData.hex(largest) + ", and then, if the earlier ones were a mistake too, use --deletion "
                    + ZooKeeperData.hex(first));
        }
        return first;
    }

    /** The newest deletion, if all others are smaller ones below a path that it then deleted. */
    private Deletion onlyCandidate(List<Deletion> deletions) {
        Deletion newest = deletions.get(deletions.size() - 1);
        List<Deletion> earlier = deletions.subList(0, deletions.size() - 1);
        if (earlier.stream()
                .anyMatch(other -> !newest.isComplete() || other.isComplete() || other.znodes() >= newest.znodes())) {
            throw new ZooKeeperDataException("found " + deletions.size() + " deletions at or below " + path
                    + ", so nothing was written; choose one, such as the newest with --deletion "
                    + ZooKeeperData.hex(newest.start().zxid()));
        }
        if (!earlier.isEmpty()) {
            remarks.accept("only the last deletion is undone; for an earlier one, run this again with --deletion ZXID");
        }
        return newest;
    }

    /** Prints the newest and the largest. */
    private void list(List<Deletion> deletions) {
        Set<Deletion> shown =
                new HashSet<>(deletions.subList(Math.max(0, deletions.size() - LISTED_MAX), deletions.size()));
        deletions.stream()
                .sorted(Comparator.comparingLong(Deletion::znodes).reversed())
                .limit(LISTED_MAX)
                .forEach(shown::add);
        deletions.stream().filter(shown::contains).forEach(this::print);
        if (shown.size() < deletions.size()) {
            out.accept(
                    "Only the newest and the largest deletions are listed. For others, give a longer path or one state file.");
        }
    }

    private void print(Deletion deletion) {
        out.accept("Deletion " + ZooKeeperData.hex(deletion.start().zxid()) + ": " + znodes(deletion.znodes())
                + (deletion.isComplete() ? ", including " : " below ") + path
                + ", from " + time(deletion.start().timeMillis()) + " to " + time(deletion.endMillis()));
        for (Deletion.Part part : deletion.parts()) {
            print(part);
        }
        if (deletion.partCount() > deletion.parts().size()) {
            out.accept("  and " + (deletion.partCount() - deletion.parts().size()) + " more series of deletes");
        }
    }

    private void print(Deletion.Part part) {
        Deletion.Start start = part.start();
        out.accept("  " + ZooKeeperData.hex(start.zxid()) + "  " + time(start.timeMillis()) + "  "
                + znodes(part.znodes()) + " " + start.description());
    }

    private void warn(Deletion deletion, Deletion.Start start, BackupReport.Range searched) {
        if (deletion.laterWrites() > 0 && start.equals(deletion.start())) {
            remarks.accept("clients wrote to " + znodes(deletion.laterWrites())
                    + " during the deletion; those writes are not restored");
        }
        if (start.timeMillis() - searched.first().timeMillis() < DeletionFinder.PAUSE_MILLIS) {
            remarks.accept("the backups begin at " + time(searched.first().timeMillis())
                    + "; znodes that were deleted earlier are not restored");
        }
    }

    private void restore(Restore.Target server, Deletion.Start start, boolean dryRun) throws IOException {
        long zxid = start.zxid() - 1;
        out.accept("The moment before the deletion is zxid " + ZooKeeperData.hex(zxid) + " in " + start.backup());
        new Restore(start.backup(), new Restore.Point(zxid, Long.MAX_VALUE), progress, remarks)
                .withSubtree(
                        server,
                        path,
                        dryRun,
                        false,
                        out,
                        (subtree, connecting) -> reportKept(subtree.undelete(connecting), zxid));
    }

    private void reportKept(long changed, long zxid) {
        if (changed > 0) {
            remarks.accept("kept the newer data or ACL of " + znodes(changed)
                    + " (~); to overwrite them, restore with --subtree " + path + " --to-zxid "
                    + ZooKeeperData.hex(zxid));
        }
    }

    private static String znodes(long count) {
        return count + (count == 1 ? " znode" : " znodes");
    }

    private static String time(long millis) {
        return TIME.format(Instant.ofEpochMilli(millis));
    }
}
