package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Restores deleted znodes, each as it was when it was deleted. Throws the same exceptions as {@link Restore}. */
@NullMarked
public final class Undelete {
    private static final int LISTED_MAX = 10;
    /** A running backup writes at least this often, even if the ensemble is idle. */
    private static final long RUNNING_MILLIS = 15_000;
    /** How far a running backup is usually behind. */
    private static final long LAG_MILLIS = 2000;
    /** A backup that is further behind than this may lack the deletion that the operator means. */
    private static final long STALE_MILLIS = 60_000;
    /** A deletion this soon after the start of the backups may have had an earlier attempt that they lack. */
    private static final long EARLY_MILLIS = 600_000;

    private static final Comparator<Deletion> NEWEST_FIRST =
            Comparator.comparingLong(Deletion::number).reversed();
    private static final Comparator<Deletion> LARGEST_FIRST =
            Comparator.comparingLong(Deletion::znodes).reversed().thenComparing(NEWEST_FIRST);

    private final Path backups;
    private final String path;
    private final Clock clock;
    private final Progress progress;
    private final Consumer<String> out;
    private final Consumer<String> remarks;

    /** The zxids at which the first and the last deletion to undo began. */
    public record Zxids(long first, long last) {}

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

    /**
     * @param chosen null for the deletion that removed the path, if there is no other
     * @param overwrites whether znodes that were created again get their old data and ACL back
     */
    public void run(Restore.Target server, @Nullable Zxids chosen, boolean dryRun, boolean overwrites)
            throws IOException, InterruptedException {
        long startMillis = clock.millis();
        try (DeletionSearch search = new DeletionSearch(path, states(), progress, remarks)) {
            search.run();
            search.problems.forEach(remarks);
            DeletionChoice choice;
            try {
                choice = choose(server, search, chosen, startMillis);
            } catch (IOException | ZooKeeperDataException question) {
                list("Found, largest first:", search.deletions.stream());
                throw question;
            }
            list(
                    "Not to undo, unless you give the zxid to --deletion:",
                    search.deletions.stream().filter(choice.negate()));
            list("To undo:", search.deletions.stream().filter(choice));
            restore(server, search, choice, dryRun, overwrites);
        }
    }

    private DeletionChoice choose(Restore.Target server, DeletionSearch search, @Nullable Zxids chosen, long nowMillis)
            throws IOException {
        BackupReport.Range range = search.range();
        boolean foundNone = search.deletions.nextNumber() == 0;
        if (range == null || chosen == null && !search.problems.isEmpty()) {
            throw new IOException("a part of the backups is unreadable, and may hide a deletion"
                    + (foundNone ? "" : "; to undo a listed one anyway, add --deletion ZXID"));
        }
        if (foundNone) {
            throw new ZooKeeperDataException("found no deletion at or below " + path + " " + range
                    + "; check the path and that the backup covers the deletion, or use --subtree with --to-time");
        }
        if (chosen == null && (isOld(range.last(), nowMillis) || wasRemovedSince(server, search.lastTop()))) {
            throw new ZooKeeperDataException(
                    "the backups end at " + Moment.format(range.last().timeMillis())
                            + " and lack any later deletion, so nothing was written; choose a listed one with --deletion ZXID,"
                            + " or restore their last moment with --subtree in place of --undelete");
        }
        DeletionChoice choice = chosen == null
                ? DeletionChoice.byDefault(search.deletions, path)
                : DeletionChoice.of(search.deletions, chosen);
        if (chosen == null && search.hasOtherHistoryAt(choice.first().startMillis())) {
            throw new ZooKeeperDataException("the deletion may be of another ensemble or history than the servers',"
                    + " so nothing was written; to undo it anyway, add --deletion "
                    + ZooKeeperData.hex(choice.first().zxid()));
        }
        if (choice.first().startMillis() - range.first().timeMillis() < EARLY_MILLIS) {
            remarks.accept("the backups begin at " + Moment.format(range.first().timeMillis())
                    + "; znodes that were deleted earlier are not restored");
        }
        return choice;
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

    private boolean isOld(Moment last, long nowMillis) {
        return Files.isDirectory(backups) && nowMillis - last.timeMillis() > STALE_MILLIS;
    }

    /** Whether the servers no longer have the znode that was at the path when the backups ended. */
    private boolean wasRemovedSince(Restore.Target server, SteppedReplay.@Nullable Stat last) throws IOException {
        if (last == null) {
            return false;
        }
        try (Znodes znodes = new ClientZnodes(server)) {
            Znodes.Found now = znodes.find(path);
            return now == null || now.czxid() != last.czxid();
        } catch (Znodes.FailedException e) {
            throw Restore.failure(server, false, e);
        }
    }

    /**
     * Prints the largest, the newest, and the first, where a range may begin. Of a queue's many deletions, only large
     * ones are worth a line.
     */
    private void list(String heading, Stream<Deletion> deletions) {
        TreeSet<Deletion> largest = new TreeSet<>(LARGEST_FIRST);
        TreeSet<Deletion> newest = new TreeSet<>(NEWEST_FIRST);
        List<Deletion> first = new ArrayList<>();
        long[] count = {0};
        deletions.forEach(deletion -> {
            count[0]++;
            addBounded(largest, deletion);
            if (deletion.shape() != Deletion.Shape.QUEUE_ITEMS) {
                addBounded(newest, deletion);
                if (first.isEmpty()) {
                    first.add(deletion);
                }
            }
        });
        largest.addAll(newest);
        largest.addAll(first);
        if (!largest.isEmpty()) {
            out.accept(heading);
        }
        largest.forEach(this::print);
        if (count[0] > largest.size()) {
            out.accept("  and " + (count[0] - largest.size())
                    + " smaller ones; to see them, give a longer path or one state file");
        }
    }

    private static void addBounded(TreeSet<Deletion> best, Deletion deletion) {
        best.add(deletion);
        if (best.size() > LISTED_MAX) {
            best.pollLast();
        }
    }

    private void print(Deletion deletion) {
        out.accept("Deletion " + ZooKeeperData.hex(deletion.zxid()) + ": " + znodes(deletion.znodes())
                + (deletion.removedTop() ? ", including " : " below ") + path
                + ", from " + Moment.format(deletion.startMillis()) + " to " + Moment.format(deletion.endMillis()));
        out.accept("  " + (deletion.shape() == Deletion.Shape.QUEUE_ITEMS ? "queue items, " : "")
                + deletion.description());
    }

    private void restore(
            Restore.Target server, DeletionSearch search, DeletionChoice choice, boolean dryRun, boolean overwrites)
            throws IOException {
        try (SubtreeRestore subtree = new SubtreeRestore(path, dryRun, false, RestoreSpace.UNCHECKED, progress, out);
                DeletedZnodes deleted = new DeletedZnodes(search, choice, subtree.nodes())) {
            deleted.collect(progress);
            if (deleted.fromGaps() > 0) {
                remarks.accept("the backups lack the last moments of " + znodes(deleted.fromGaps())
                        + "; the data, ACLs and sequence counters from before the gap may be outdated");
            }
            if (deleted.deletedAgain() > 0) {
                remarks.accept("these deletions also removed " + znodes(deleted.deletedAgain())
                        + " that had been created again in between; each path gets the value of its first deletion");
            }
            try {
                long kept = subtree.undelete(() -> new ClientZnodes(server), deleted::roleOf, overwrites);
                if (kept > 0 && !overwrites) {
                    remarks.accept((dryRun ? "would keep" : "kept") + " the newer data or ACL of " + znodes(kept)
                            + " (~); to put the old values back instead, add --overwrite");
                }
            } catch (Znodes.FailedException e) {
                throw Restore.failure(server, subtree.mayHaveWritten(), e);
            }
        }
    }

    private static String znodes(long count) {
        return count + (count == 1 ? " znode" : " znodes");
    }
}
