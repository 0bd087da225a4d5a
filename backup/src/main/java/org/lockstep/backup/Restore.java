package org.lockstep.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.log.DataDirectory;
import org.lockstep.log.DirectoryReplacement;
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
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    /**
     * Clients may have seen zxids from after the backup, and refuse a server whose zxids are lower. The restored
     * ensemble therefore skips more epochs than a server uses in years. There is room for 32,000 such steps.
     */
    private static final long SKIPPED_EPOCHS = 1 << 16;

    private final Path backup;
    private final Point point;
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
        this.verification = new Verification(progress);
        this.remarks = remarks;
    }

    /** Creates a data directory that a server takes over at its first start. Returns what it contains. */
    public SnapshotCheck toDirectory(Path dataDir) throws IOException {
        boolean continuous = isContinuous();
        requireEmpty(dataDir);
        if (!continuous) {
            return createDirectory(backup, dataDir);
        }
        Path work = Files.createTempDirectory(Files.createDirectories(dataDir), "restore");
        try {
            return createDirectory(replay(work), dataDir);
        } finally {
            DirectoryReplacement.deleteTree(work);
        }
    }

    /**
     * Makes the znodes at and below {@code path} match the backup. Authenticates with {@code ZK_AUTH} if that is set.
     *
     * @param server a ZooKeeper connect string
     * @param deletes whether to delete znodes that are not in the backup
     * @param out receives one line for each difference, then a summary
     */
    public void toServer(String server, String path, boolean dryRun, boolean deletes, Consumer<String> out)
            throws IOException {
        Path work = isContinuous() ? Files.createTempDirectory("zkRestore") : null;
        try {
            Path snapshot = work == null ? backup : replay(work);
            verify(snapshot);
            new SubtreeRestore(snapshot, path, dryRun, deletes, out).run(() -> connect(server));
        } catch (Znodes.FailedException e) {
            throw new ZooKeeperDataException(
                    "a request to " + server + " failed: " + e.getMessage()
                            + "; the restore is incomplete; run the same command again to resume",
                    e);
        } finally {
            if (work != null) {
                DirectoryReplacement.deleteTree(work);
            }
        }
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
            return PastState.snapshot(backup, new PastState.Until(point.zxid(), point.timeMillis()), work, remarks);
        } catch (PastState.UnusableException e) {
            throw unusable(e.getMessage(), e);
        }
    }

    private SnapshotCheck verify(Path snapshot) throws IOException {
        try {
            return verification.checkSnapshot(snapshot);
        } catch (IOException e) {
            throw snapshot.equals(backup) ? unusable(Verification.unreadable(backup, e), e) : e;
        }
    }

    private IOException unusable(@Nullable String problem, IOException cause) {
        return new IOException(problem + ". " + verification.adviceWithout(backup), cause);
    }

    private static Znodes connect(String server) throws IOException {
        ZooKeeper client;
        try {
            client = new ZooKeeper(server, SESSION_TIMEOUT_MILLIS, event -> {});
        } catch (IllegalArgumentException e) {
            throw new ZooKeeperDataException("invalid connect string '" + server + "': " + e.getMessage(), e);
        }
        String user = System.getenv("ZK_AUTH");
        if (user != null) {
            client.addAuthInfo("digest", user.getBytes(StandardCharsets.UTF_8));
        }
        return new ClientZnodes(client);
    }

    private static void requireEmpty(Path dataDir) {
        if (DataDirectory.exists(dataDir) || ZooKeeperData.isIn(dataDir, dataDir)) {
            throw new ZooKeeperDataException(dataDir + " already contains data; move it, or use another directory");
        }
    }

    /** Writes ZooKeeper's own layout, from which a standalone server or an ensemble starts with a new ensemble id. */
    private SnapshotCheck createDirectory(Path snapshot, Path dataDir) throws IOException {
        SnapshotCheck contents = verify(snapshot);
        Path directory = Files.createDirectories(dataDir.resolve("version-2"));
        long epoch = contents.zxid() >>> Integer.SIZE;
        Files.writeString(directory.resolve("acceptedEpoch"), Long.toString(epoch + SKIPPED_EPOCHS));
        Files.writeString(directory.resolve("currentEpoch"), Long.toString(epoch));
        String name = snapshot.toString();
        String compression = name.endsWith(".gz") ? ".gz" : name.endsWith(".snappy") ? ".snappy" : "";
        Path draft = directory.resolve("restore.new");
        Files.deleteIfExists(draft);
        Files.copy(snapshot, draft);
        Files.move(draft, directory.resolve("snapshot." + Long.toHexString(contents.zxid()) + compression));
        return contents;
    }
}
