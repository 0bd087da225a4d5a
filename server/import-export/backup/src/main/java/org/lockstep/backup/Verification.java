package org.lockstep.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;

/**
 * Reads backups to their end and reports what can be restored. It needs no server and changes no backup. It builds a
 * snapshot's tree in {@code java.io.tmpdir} as a server would, and replays a continuous backup there, because only that
 * shows whether it leads to the servers' digests.
 */
@NullMarked
public final class Verification {
    private final Progress progress;

    public Verification(Progress progress) {
        this.progress = progress;
    }

    /**
     * Verifies one backup, or all in a directory.
     *
     * @param out receives the restorable ranges, the gaps between them, and remarks
     * @return one line for each missing or damaged part, and a last one with advice; empty if all is intact
     * @throws IOException if the directory cannot be listed, or there is no room for the replay
     */
    public List<String> run(Path path, Consumer<String> out) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        List<Path> files = isDirectory ? BackupFiles.list(path) : List.of(BackupFiles.startOf(path));
        if (files.isEmpty()) {
            return List.of(BackupFiles.noneIn(path));
        }
        List<String> problems = new ArrayList<>();
        BackupReport latest = null;
        Moment followedUpTo = null;
        for (Path file : files) {
            BackupReport report = check(file);
            if (isDirectory && report.problem() != null && BackupFiles.isGone(file)) {
                continue;
            }
            BackupReport.Range range = report.range();
            if (range != null && BackupFiles.hasStateName(file)) {
                if (followedUpTo != null && followedUpTo.zxid() < range.first().zxid()) {
                    out.accept("Gap: no log covers the time between " + followedUpTo + " and " + range.first());
                }
                if (followedUpTo == null || followedUpTo.zxid() <= range.last().zxid()) {
                    followedUpTo = range.last();
                }
            }
            out.accept(file + ": " + (report.problem() == null ? "intact" : "DAMAGED") + ", "
                    + (range == null ? "not restorable" : "restorable " + range));
            report.remarks().forEach(remark -> out.accept("Note: " + remark));
            Path next = report.next();
            if (report.problem() != null) {
                problems.add(report.problem());
            } else if (isDirectory && next != null && !files.contains(next)) {
                problems.add(next + " is missing, with which the backup went on after " + file);
            }
            latest = later(latest, report);
        }
        if (!problems.isEmpty()) {
            problems.add(
                    latest != null
                            ? latest.advice()
                            : isDirectory ? "Nothing can be restored from " + path : adviceWithout(files.get(0)));
        }
        return problems;
    }

    private static @Nullable BackupReport later(@Nullable BackupReport one, BackupReport other) {
        BackupReport.Range ofOne = one == null ? null : one.range();
        BackupReport.Range ofOther = other.range();
        return ofOther != null
                        && (ofOne == null
                                || ofOne.last().zxid() <= ofOther.last().zxid())
                ? other
                : one;
    }

    /** For a file that is of no use: names the last moment that the other backups in its directory can restore. */
    String adviceWithout(Path unusable) {
        String nothing = "Nothing can be restored from it";
        Path directory = unusable.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return nothing;
        }
        BackupReport latest = null;
        try {
            List<Path> files = BackupFiles.list(directory);
            Set<Boolean> kindsFound = new HashSet<>(); // the newest usable snapshot, and the newest usable state
            for (int i = files.size() - 1; i >= 0; i--) {
                Path file = files.get(i);
                if (!file.equals(unusable.toAbsolutePath()) && !kindsFound.contains(BackupFiles.hasStateName(file))) {
                    BackupReport report = check(file);
                    latest = later(latest, report);
                    if (report.range() != null) {
                        kindsFound.add(BackupFiles.hasStateName(file));
                    }
                }
            }
        } catch (IOException e) {
            return nothing + ", and the other backups in " + directory + " cannot be checked: " + reason(e);
        } catch (DataDirectoryException e) {
            return nothing + ", and the other backups in " + directory + " cannot be checked: " + e.getMessage();
        }
        return latest == null
                ? nothing + ", nor from any other file in " + directory
                : nothing + ". " + latest.advice();
    }

    private BackupReport check(Path file) throws IOException {
        try {
            if (!PastState.isKept(file)) {
                Moment moment = new Moment(
                        checkSnapshot(file, ScratchFile.defaultDirectory()).zxid(), 0);
                return new BackupReport(file, new BackupReport.Range(moment, moment), null, List.of(), null);
            }
        } catch (IOException e) {
            return BackupReport.unusable(file, unreadable(file, e));
        }
        Path work = Files.createTempDirectory("zkVerify");
        try {
            return PastState.verify(file, work, progress);
        } finally {
            DirectoryReplacement.deleteTree(work);
        }
    }

    /** Checks everything that a server needs to start from the snapshot. */
    SnapshotCheck checkSnapshot(Path snapshot, Path scratch) throws IOException {
        try (InputStream in = open(snapshot);
                ZooKeeperTree tree = ZooKeeperTree.withoutData(scratch, progress)) {
            SnapshotCheck contents = SnapshotCheck.load(in, tree, (path, node) -> true);
            requireLowEpoch(contents.zxid());
            return contents;
        }
    }

    static void requireLowEpoch(long zxid) throws IOException {
        if (!Importer.canImport((zxid >>> Integer.SIZE) + ZooKeeperData.RESTORE_EPOCHS)) {
            throw new IOException("zxid " + ZooKeeperData.hex(zxid)
                    + " is too high for a new ensemble; restore into a running one with --subtree");
        }
    }

    InputStream open(Path snapshot) throws IOException {
        progress.begin("checking " + snapshot, Files.size(snapshot));
        return SnapshotFile.open(snapshot, progress::add);
    }

    /** Describes why a snapshot or a state file cannot be used. */
    static String unreadable(Path file, IOException e) {
        return file + (e instanceof NoSuchFileException ? " is missing: " : " is damaged or unreadable: ") + reason(e);
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        return e instanceof EOFException ? "unexpected end of data" : String.valueOf(e.getMessage());
    }
}
