package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.wire.ClientText;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;

/**
 * Checks that backups are of one history, in which a higher zxid is a later moment. They are not after the ensemble
 * was rebuilt, restored or recovered, after it lost writes, or if a clone or another ensemble shares the directory.
 *
 * <p>Only a rotation records its ensemble, so other backups are compared by their znodes. In one history, whatever the
 * later tree says was written up to the zxid of the earlier tree is in the earlier tree too.
 */
@NullMarked
final class HistoryCheck {
    /** Clocks differ, and two servers can be backed up at once. */
    private static final long SLACK_MILLIS = 2000;

    private final Progress progress;
    private final Consumer<String> remarks;

    /** The zxids and times of the last tree that was read. */
    private @Nullable Tree earlier;

    /** @param remarks receives the backups that cannot be compared */
    HistoryCheck(Progress progress, Consumer<String> remarks) {
        this.progress = progress;
        this.remarks = remarks;
    }

    /** Names two backups that are not certainly of one history, and the reason. Null if there are none. */
    @Nullable
    String conflictIn(List<Path> files) {
        List<BackupSummary> backups =
                new ArrayList<>(files.stream().map(BackupSummary::of).toList());
        backups.sort(Comparator.comparingLong(BackupSummary::lastZxid).thenComparingLong(BackupSummary::writtenMillis));
        for (int i = 0; i < backups.size(); i++) {
            for (BackupSummary lower : backups.subList(0, i)) {
                String reason = conflictOfLabels(lower, backups.get(i));
                if (reason != null) {
                    return describe(lower, backups.get(i), reason);
                }
            }
        }
        try {
            return conflictOfTrees(backups);
        } finally {
            replaceEarlier(null);
        }
    }

    private static @Nullable String conflictOfLabels(BackupSummary lower, BackupSummary higher) {
        if (lower.ensembleId() != null && higher.ensembleId() != null && !lower.isOfSameEnsembleAs(higher)) {
            return "they name different ensembles";
        }
        BackupReport.Range one = lower.range();
        BackupReport.Range other = higher.range();
        if (one != null && other != null) {
            boolean isReversed = isReversed(one.first(), other.last()) || isReversed(other.first(), one.last());
            return isReversed ? "the later one begins at a zxid that the earlier one had passed" : null;
        }
        Moment lowerFile = new Moment(lower.lastZxid(), lower.writtenMillis());
        Moment higherFile = new Moment(higher.lastZxid(), higher.writtenMillis());
        return isReversed(lowerFile, higherFile) ? "the first has a lower zxid, but its file is newer" : null;
    }

    private static boolean isReversed(Moment later, Moment earlier) {
        return later.zxid() < earlier.zxid() && later.timeMillis() - SLACK_MILLIS > earlier.timeMillis();
    }

    private @Nullable String conflictOfTrees(List<BackupSummary> backups) {
        for (int i = 0; i < backups.size(); i++) {
            BackupSummary backup = backups.get(i);
            Tree before = earlier;
            if (i > 0 && backup.overlaps(backups.get(i - 1))) {
                replaceEarlier(null);
                before = null;
            }
            boolean isNeededForNext =
                    i + 1 < backups.size() && !backups.get(i + 1).overlaps(backup);
            if (before == null && !isNeededForNext) {
                continue;
            }
            Tree tree = new Tree(backup, before, isNeededForNext);
            try {
                read(backup.file(), tree);
            } catch (IOException e) {
                tree.stamps.close();
                if (i + 1 < backups.size()) {
                    remarks.accept("ignored an older backup: " + e.getMessage());
                }
                continue;
            }
            String reason = tree.conflict();
            replaceEarlier(tree);
            if (reason != null) {
                return describe(Objects.requireNonNull(before).backup, backup, reason);
            }
        }
        return null;
    }

    private void replaceEarlier(@Nullable Tree tree) {
        if (earlier != null) {
            earlier.stamps.close();
        }
        earlier = tree;
    }

    private static String describe(BackupSummary lower, BackupSummary higher, String reason) {
        return lower.file().getFileName() + " and " + higher.file().getFileName()
                + " may be of different ensembles or histories: " + reason;
    }

    /** Reads a snapshot, or the last restorable moment of a continuous backup. */
    private void read(Path file, Tree tree) throws IOException {
        if (!BackupFiles.hasStateName(file)) {
            try (InputStream in = new Verification(progress).open(file)) {
                tree.zxid = SnapshotCheck.visit(in, tree).zxid();
            } catch (IOException e) {
                throw new IOException(Verification.unreadable(file, e), e);
            }
            return;
        }
        PastState.readLast(file, progress, (StoredTree last) -> {
            tree.zxid = last.lastZxid();
            progress.begin("comparing the backups", last.nodeCount());
            last.forEachNode(tree.andThen((path, node) -> progress.add(1)));
        });
    }

    private record Stamps(long czxid, long ctimeMillis, long mzxid, long mtimeMillis, long pzxid) {}

    /** Compares the znodes of one backup with those of the backup before it, and keeps them for the next. */
    private static final class Tree implements BiConsumer<String, Node> {
        final BackupSummary backup;
        final PathTable stamps = new PathTable();
        long zxid;

        private final @Nullable Tree before;
        private final boolean isKept;
        private long newestMillis;
        private boolean hasUserZnodes;
        private boolean sharesZnodes;
        private @Nullable String differing;

        Tree(BackupSummary backup, @Nullable Tree before, boolean isKept) {
            this.backup = backup;
            this.before = before;
            this.isKept = isKept;
        }

        @Override
        public void accept(String path, Node node) {
            if (SubtreeRestore.isBelow(path, SubtreeRestore.SYSTEM)) {
                return;
            }
            boolean isRoot = path.equals(ZooKeeperTree.ROOT);
            hasUserZnodes |= !isRoot;
            if (isKept) {
                stamps.put(path, node.czxid, node.ctimeMillis, node.mzxid, node.mtimeMillis, node.pzxid);
            }
            newestMillis = Math.max(newestMillis, node.mtimeMillis);
            if (before != null && differing == null) {
                sharesZnodes |= !isRoot && node.czxid <= before.zxid;
                differing = follows(before, path, node) ? null : path;
            }
        }

        private static boolean follows(Tree before, String path, Node node) {
            boolean isChanged = node.mzxid > before.zxid;
            if (isChanged && node.mtimeMillis < before.newestMillis - PastState.APPLY_LAG_MILLIS) {
                return false;
            }
            if (node.czxid > before.zxid) {
                return true;
            }
            long[] stored = before.stamps.get(path);
            if (stored == null) {
                return false;
            }
            Stamps old = new Stamps(stored[0], stored[1], stored[2], stored[3], stored[4]);
            return old.czxid() == node.czxid
                    && old.ctimeMillis() == node.ctimeMillis
                    && (isChanged
                            ? old.mtimeMillis() <= node.mtimeMillis
                            : old.mzxid() == node.mzxid && old.mtimeMillis() == node.mtimeMillis)
                    && (node.pzxid > before.zxid || old.pzxid() == node.pzxid);
        }

        @Nullable
        String conflict() {
            if (before == null || before.zxid > zxid) { // damage has cut this one short, which its restore reports
                return null;
            }
            if (differing != null) {
                return "they disagree on the past of " + ClientText.shown(differing);
            }
            boolean isRelated = sharesZnodes || !before.hasUserZnodes || backup.isOfSameEnsembleAs(before.backup);
            return isRelated ? null : "they have no znode in common";
        }
    }
}
