package org.lockstep.zkfiles.recovery;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.replica.disk.Positions;
import org.lockstep.store.StateStore;
import org.lockstep.store.upgrade.OldFiles;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.SnapshotWriter;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperFiles;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;
import org.lockstep.zkfiles.io.Progress;

/** Writes the state of a server that has been stopped so that Apache ZooKeeper starts from it. */
public final class Exporter {
    private static final String DRAFT = "export.new";

    private Exporter() {}

    /**
     * What was written.
     *
     * @param file the snapshot
     * @param zxid of the last transaction in it
     * @param replayed what replaying the log found; null if the last checkpoint had everything
     */
    public record Result(Path file, long zxid, long nodeCount, int sessionCount, boolean hasTtlNodes, Findings replayed) {}

    /** As {@link #write(Path, Path, Path, Supplier, Progress)}, without the server's configuration. */
    public static Result write(Path dataDir, Path dataLogDir, Path target, Progress progress) throws IOException {
        return write(dataDir, dataLogDir, target, () -> null, progress);
    }

    /** As {@link #write(Path, Path, Path, Supplier, BiConsumer, Progress)}, without a check. */
    public static Result write(Path dataDir, Path dataLogDir, Path target, Supplier<Survivor.Settings> settings, Progress progress)
            throws IOException {
        return write(dataDir, dataLogDir, target, settings, (_, _) -> { }, progress);
    }

    /**
     * Writes {@code version-2} with a snapshot and the epochs below {@code target}.
     *
     * @param settings asked only if the log must be replayed; gives null if the server's configuration is unknown
     * @param check is also told whether other voters may have later writes; throws to leave nothing that ZooKeeper would start from
     * @throws ZooKeeperDataException when {@code target} has such files already, or the replay needs the unknown configuration
     */
    public static Result write(Path dataDir, Path dataLogDir, Path target, Supplier<Survivor.Settings> settings,
            BiConsumer<Result, Boolean> check, Progress progress) throws IOException {
        Result result = export(dataDir, dataLogDir, target, settings, progress);
        try {
            check.accept(result, hasOtherVoters(dataDir, dataLogDir));
            publish(result);
        } finally {
            Files.deleteIfExists(result.file().resolveSibling(DRAFT));
        }
        if (Files.isSameFile(target, dataDir)) { // or the server would take the export for an attempt to restore
            new ZooKeeperFilesRecord(dataDir, dataLogDir).update();
        }
        return result;
    }

    private static Result export(Path dataDir, Path dataLogDir, Path target, Supplier<Survivor.Settings> settings, Progress progress)
            throws IOException {
        if (!DataDirectory.exists(dataDir)) {
            throw new ZooKeeperDataException(dataDir + " contains no Lockstep data; use the dataDir from the server's zoo.cfg");
        }
        if (ZooKeeperData.isIn(target, target) && !(Files.isSameFile(target, dataDir) && hasOnlyOwnSnapshots(target))) {
            throw new ZooKeeperDataException(target + " already has ZooKeeper files in version-2; move them, or use another directory");
        }
        try (DataDirectory directory = DataDirectory.open(dataDir, dataLogDir, StorageOptions.DEFAULT)) {
            if (OldFiles.insteadOf(directory.manifestFile()) == null) { // an old format is converted in the replay's copy
                try (StateStore state = StateStore.open(directory, new MetricRegistry());
                        StoredTree tree = new StoredTree(state.snapshot(Long.MAX_VALUE))) {
                    if (!hasUnappliedEntries(directory, Positions.ofMark(state.mark()))) {
                        return write(tree, target, null, progress);
                    }
                }
            }
        }
        return replayAndWrite(dataDir, dataLogDir, target, settings.get(), progress);
    }

    private static boolean hasOnlyOwnSnapshots(Path dataDir) {
        ZooKeeperFiles files = ZooKeeperFiles.in(dataDir, dataDir);
        return files.logs().isEmpty() && files.snapshots().stream().allMatch(each -> OwnSnapshot.of(each.file(), each.zxid()) != null);
    }

    private static boolean hasUnappliedEntries(DataDirectory directory, Position applied) {
        try (LmdbLog log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            Recovered found = log.recovered();
            return found.damaged() || !found.staged().isEmpty() || log.last().compareTo(applied) > 0
                    || log.copiedUpTo() != null && log.copiedUpTo().compareTo(applied) > 0;
        }
    }

    private static Result replayAndWrite(Path dataDir, Path dataLogDir, Path target, Survivor.Settings settings, Progress progress)
            throws IOException {
        Survivor.Settings defaults = new Survivor.Settings(SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.DURABLE), List.of());
        Path scratch = target.resolve("export.tmp");
        DirectoryReplacement.deleteTree(scratch);
        try (StoppedDirectory source = StoppedDirectory.lock(dataDir, dataLogDir);
                Survivor survivor = Survivor.replay(source, OwnerOnly.ensureDirectory(scratch), settings == null ? defaults : settings);
                StoredTree tree = new StoredTree(survivor.snapshot())) {
            if (settings == null && survivor.usedConfiguration()) {
                throw new ZooKeeperDataException("the log in " + dataDir + " has unapplied entries of feature level 1, whose results"
                        + " depend on the server's settings; name its configuration with --zoo-cfg FILE");
            }
            return write(tree, target, survivor.findings(), progress);
        } finally {
            DirectoryReplacement.deleteTree(scratch);
        }
    }

    /** Writes {@code tree} to {@code file}, and returns the number of znodes. */
    public static long writeSnapshot(StoredTree tree, Path file, Progress progress) throws IOException {
        progress.begin("reading znodes", tree.nodeCount());
        SnapshotWriter writer = new SnapshotWriter(tree, progress);
        progress.begin("writing the snapshot", tree.nodeCount() * writer.passes());
        try (OutputStream out = Files.newOutputStream(OwnerOnly.replaceFile(file))) {
            return writer.write(out, progress);
        }
    }

    private static Result write(StoredTree tree, Path target, Findings replayed, Progress progress) throws IOException {
        Path directory = OwnerOnly.ensureDirectory(target.resolve("version-2"));
        long zxid = tree.lastZxid();
        Path file = directory.resolve("snapshot." + Long.toHexString(zxid));
        Path draft = directory.resolve(DRAFT);
        long count = writeSnapshot(tree, draft, progress);
        try (FileChannel written = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            written.force(true);
        }
        return new Result(file, zxid, count, tree.sessions().size(), tree.hasTtlNodes(), replayed);
    }

    private static boolean hasOtherVoters(Path dataDir, Path dataLogDir) {
        try (DataDirectory directory = DataDirectory.open(dataDir, dataLogDir, StorageOptions.DEFAULT);
                LmdbLog log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            ViewRecord view = log.recovered().decided();
            return view == null || view.voters().stream().anyMatch(voter -> !directory.diskId().equals(String.valueOf(voter.diskId())));
        }
    }

    private static void publish(Result result) throws IOException {
        Path directory = result.file().getParent();
        if (ZooKeeperData.newestFile(directory, directory) > result.zxid()) {
            throw new ZooKeeperDataException(directory + " has a snapshot that is ahead of the export; move it, or use another directory");
        }
        // ZooKeeper refuses to start when the epochs are behind its data.
        String epoch = Long.toString(result.zxid() >>> Integer.SIZE);
        DurableFiles.write(directory.resolve("acceptedEpoch"), epoch);
        DurableFiles.write(directory.resolve("currentEpoch"), epoch);
        Files.move(directory.resolve(DRAFT), result.file(), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(directory);
    }
}
