package org.lockstep.backup;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.OwnerOnly;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/**
 * Restores a backup into a new data directory, or a subtree of it into a running ensemble.
 *
 * <p>Both throw {@link IOException} if the backup is unreadable or damaged, and {@link ZooKeeperDataException} if the
 * restore is refused. This class uses ZooKeeper's client, so the server must not load it.
 */
@NullMarked
public final class Restore {
    private final Path backup;
    private final Point point;
    private final Progress progress;
    private final Verification verification;
    private final Consumer<String> remarks;

    /** The last transaction and the latest time to restore. {@link Long#MAX_VALUE} sets no limit. */
    public record Point(long zxid, long timeMillis) {
        /** Everything in the backup. */
        public static final Point LATEST = new Point(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** @param remarks receives what the operator should know, although the restore succeeds */
    public Restore(Path backup, Point point, Progress progress, Consumer<String> remarks) {
        this.backup = BackupFiles.startOf(backup);
        this.point = point;
        this.progress = progress;
        this.verification = new Verification(progress);
        this.remarks = remarks;
    }

    /** Like the constructor, but {@code source} may also be a directory of backups. */
    public static Restore from(Path source, Point point, Progress progress, Consumer<String> remarks)
            throws IOException {
        Path backup = source;
        if (Files.isDirectory(source)) {
            backup = BackupChoice.choose(source, point, progress, remarks);
            remarks.accept("using " + backup);
        }
        return new Restore(backup, point, progress, remarks);
    }

    /**
     * Creates a data directory that a server imports at its first start, without the backup's sessions and ephemerals.
     * Returns what the backup contains.
     */
    public SnapshotCheck toDirectory(Path dataDir) throws IOException {
        boolean continuous = isContinuous();
        requireEmpty(dataDir);
        if (!continuous) {
            return createDirectory(backup, dataDir);
        }
        Path work = dataDir.resolve("restore.tmp");
        DirectoryReplacement.deleteTree(work); // of a restore that was killed
        OwnerOnly.ensureDirectory(dataDir);
        OwnerOnly.ensureDirectory(work);
        try {
            return createDirectory(replay(work), dataDir);
        } finally {
            DirectoryReplacement.deleteTree(work);
        }
    }

    /**
     * A running ensemble, and how to connect to it.
     *
     * @param user {@code USER:PASSWORD}, or null
     * @param clientProperties for ZooKeeper's client, on top of the system properties
     */
    public record Target(String connectString, @Nullable String user, Map<String, String> clientProperties) {
        @Override
        public String toString() {
            return connectString;
        }
    }

    /** Like {@link #toServer(Target, String, boolean, boolean, Consumer)}, as an anonymous client. */
    public void toServer(String connectString, String path, boolean dryRun, boolean deletes, Consumer<String> out)
            throws IOException {
        toServer(new Target(connectString, null, Map.of()), path, dryRun, deletes, out);
    }

    /**
     * Makes the znodes at and below {@code path} match the backup.
     *
     * @param deletes whether to delete znodes that are not in the backup
     * @param out receives one line for each difference, then a summary
     */
    public void toServer(Target server, String path, boolean dryRun, boolean deletes, Consumer<String> out)
            throws IOException {
        Path work = isContinuous() ? Files.createTempDirectory("zkRestore") : null;
        try (SubtreeRestore restore =
                new SubtreeRestore(path, dryRun, deletes, RestoreSpace.UNCHECKED, progress, out)) {
            Path snapshot = work == null ? backup : replay(work);
            try {
                restore.load(verification.open(snapshot));
            } catch (IOException e) {
                throw damaged(snapshot, e);
            }
            try {
                restore.run(() -> new ClientZnodes(server));
            } catch (Znodes.FailedException e) {
                throw failure(server, restore.mayHaveWritten(), e);
            }
        } finally {
            if (work != null) {
                DirectoryReplacement.deleteTree(work);
            }
        }
    }

    static ZooKeeperDataException failure(Target server, boolean mayHaveWritten, Znodes.FailedException e) {
        String outcome = mayHaveWritten ? "; the restore is incomplete" : "; nothing was written";
        String retry = mayHaveWritten ? "; run the same command again to resume" : "; try again";
        return new ZooKeeperDataException(
                "a request to " + server + " failed: " + e.getMessage() + outcome + (e.isTransient() ? retry : ""), e);
    }

    private boolean isContinuous() throws IOException {
        boolean continuous;
        try {
            continuous = PastState.isKept(backup);
        } catch (IOException e) {
            throw unusable(Verification.unreadable(backup, e), e);
        }
        if (!continuous && !point.equals(Point.LATEST)) {
            throw new ZooKeeperDataException(
                    backup + " is a single snapshot; point-in-time recovery needs a backup taken with --follow");
        }
        return continuous;
    }

    private Path replay(Path work) throws IOException {
        try {
            return PastState.snapshot(backup, point, work, progress, remarks);
        } catch (PastState.UnusableException e) {
            throw unusable(e.getMessage(), e);
        }
    }

    private SnapshotCheck verify(Path snapshot, Path scratch) throws IOException {
        try {
            return verification.checkSnapshot(snapshot, scratch);
        } catch (DataDirectoryException e) {
            throw new IOException(e.getMessage(), e); // like any other failure to write the new directory
        } catch (IOException e) {
            throw damaged(snapshot, e);
        }
    }

    private IOException damaged(Path snapshot, IOException e) {
        return snapshot.equals(backup) ? unusable(Verification.unreadable(backup, e), e) : e;
    }

    private IOException unusable(@Nullable String problem, IOException cause) {
        return new IOException(problem + ". " + verification.adviceWithout(backup), cause);
    }

    private static void requireEmpty(Path dataDir) {
        if (DataDirectory.exists(dataDir) || ZooKeeperData.isIn(dataDir, dataDir)) {
            throw new ZooKeeperDataException(dataDir + " already contains data; move it, or use another directory");
        }
    }

    /** Writes ZooKeeper's own layout, from which a standalone server or an ensemble starts with a new ensemble id. */
    private SnapshotCheck createDirectory(Path snapshot, Path dataDir) throws IOException {
        SnapshotCheck contents = verify(snapshot, dataDir);
        OwnerOnly.ensureDirectory(dataDir);
        Path directory = OwnerOnly.ensureDirectory(dataDir.resolve("version-2"));
        long epoch = contents.zxid() >>> Integer.SIZE;
        DurableFiles.write(directory.resolve("acceptedEpoch"), Long.toString(epoch + ZooKeeperData.RESTORE_EPOCHS));
        DurableFiles.write(directory.resolve("currentEpoch"), Long.toString(epoch));
        String name = snapshot.toString();
        String compression = name.endsWith(".gz") ? ".gz" : name.endsWith(".snappy") ? ".snappy" : "";
        Path draft = directory.resolve("restore.new");
        copy(snapshot, draft);
        Files.move(draft, directory.resolve("snapshot." + Long.toHexString(contents.zxid()) + compression));
        DurableFiles.syncDirectory(directory);
        return contents;
    }

    private static void copy(Path snapshot, Path draft) throws IOException {
        try (FileChannel written = FileChannel.open(OwnerOnly.replaceFile(draft), StandardOpenOption.WRITE)) {
            Files.copy(snapshot, Channels.newOutputStream(written));
            written.force(true);
        }
    }
}
