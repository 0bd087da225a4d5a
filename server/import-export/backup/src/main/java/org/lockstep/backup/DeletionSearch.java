package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.state.Owner;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.io.Progress;

/** Replays continuous backups, oldest first, to find the deletions in a subtree. Used once. */
@NullMarked
final class DeletionSearch {
    private final String top;
    private final Progress progress;
    private final Consumer<String> remarks;
    private final DeletionFinder finder = new DeletionFinder();
    private final List<String> problems = new ArrayList<>();
    private @Nullable Moment first;
    private @Nullable End end;

    /**
     * What the search found.
     *
     * @param range what was searched; null if no backup is usable
     * @param problems the missing or damaged parts
     */
    record Result(
            List<Deletion> deletions,
            Deletion.@Nullable Part largestRoutine,
            BackupReport.@Nullable Range range,
            List<String> problems) {}

    /** The latest moment that has been searched, and the size of the subtree then. */
    private record End(Path backup, Moment moment, long znodes) {}

    DeletionSearch(String top, Progress progress, Consumer<String> remarks) {
        this.top = top;
        this.progress = progress;
        this.remarks = remarks;
    }

    Result run(List<Path> states) throws IOException {
        for (Path state : states) {
            Path work = Files.createTempDirectory("zkRestore");
            try {
                PastState.observe(state, work, progress, (replay, start) -> begin(state, replay, start), this::finish);
            } catch (PastState.UnusableException e) {
                addProblem(state, String.valueOf(e.getMessage()));
            } finally {
                DirectoryReplacement.deleteTree(work);
            }
        }
        return new Result(
                finder.finish(),
                finder.largestRoutine(),
                first == null || end == null ? null : new BackupReport.Range(first, end.moment()),
                problems);
    }

    private void begin(Path state, PastState replay, Moment start) {
        End before = end;
        if (before == null) {
            first = start;
        } else if (start.zxid() > before.moment().zxid()) {
            bridgeGap(before, start, count(replay, before.moment().zxid()));
        } else if (start.zxid() < before.moment().zxid()
                        && start.timeMillis() - PastState.APPLY_LAG_MILLIS
                                > before.moment().timeMillis()
                || start.zxid() < BackupFiles.zxidOf(before.backup())) {
            remarks.accept(state + " is of another ensemble or history than " + before.backup());
            finder.beginOtherHistory();
            end = null;
        }
        new SubtreeWatcher(top, state, end == null ? -1 : end.moment().zxid(), replay, finder).register();
    }

    private void bridgeGap(End before, Moment start, long znodes) {
        Moment from = before.moment();
        remarks.accept("no backup has the writes between " + from + " and " + start);
        if (znodes < before.znodes()) {
            finder.vanished(
                    new Deletion.Start(before.backup(), from.zxid() + 1, from.timeMillis(), "in a gap between backups"),
                    before.znodes() - znodes,
                    start.timeMillis(),
                    znodes == 0);
        }
    }

    private void finish(PastState replay, BackupReport report) {
        Moment last = Objects.requireNonNull(report.range()).last();
        if (end == null || last.zxid() >= end.moment().zxid()) {
            end = new End(report.file(), last, count(replay, Long.MAX_VALUE));
        }
        if (report.problem() != null) {
            addProblem(report.file(), report.problem());
        }
    }

    private void addProblem(Path state, String problem) {
        if (!BackupFiles.isGone(state)) {
            problems.add(problem);
        }
    }

    /** Also tells the finder about writes after {@code knownZxid}, because going back before a gap loses those. */
    private long count(PastState replay, long knownZxid) {
        long[] znodes = {0};
        try (StoredTree tree = replay.tree()) {
            progress.begin("counting znodes", tree.nodeCount());
            tree.forEachNode((path, node) -> {
                if (SubtreeRestore.isBelow(path, top) && !Owner.isSession(node.owner)) {
                    znodes[0]++;
                    if (node.mzxid > knownZxid) {
                        finder.remember(path, node.mzxid, false);
                    }
                }
                progress.add(1);
            });
        }
        return znodes[0];
    }
}
