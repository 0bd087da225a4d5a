package org.lockstep.log.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.IoBudget;
import org.lockstep.files.SpareSpace;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.SnapshotDirectory;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.WholeTree;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;

/** Writes snapshots to {@code version-2}, and checks that both ZooKeeper and Lockstep would start after a crash. */
final class ExpectedSnapshots {
    private final Path dataDir;
    private long finishedZxid;
    private long begunZxid;

    private record Tree(long lastZxid) implements WholeTree {
        @Override
        public Map<Long, Integer> sessions() {
            return Map.of();
        }

        @Override
        public void forEachNode(BiConsumer<String, Node> visitor) {
            visitor.accept("/", new Node(0, lastZxid, 0, 0, 0, 0, 0, 0, 0, 0, AclList.OPEN, new byte[6000]));
        }
    }

    ExpectedSnapshots(Path dataDir) {
        this.dataDir = dataDir;
    }

    void write(long epoch) {
        begunZxid = epoch << Integer.SIZE;
        SpareSpace space = new SpareSpace(dataDir, dataDir, () -> DiskSpace.UNLIMITED);
        try {
            new SnapshotDirectory(space, new IoBudget(() -> 0, _ -> {})).write(new Tree(begunZxid), false, () -> false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        finishedZxid = begunZxid;
    }

    void verify() throws IOException {
        OwnSnapshot newest = OwnSnapshot.newestIn(dataDir);
        Violation.require(newest != null, "the newest snapshot is not whole");
        try {
            SnapshotFile.read(newest.file(), SnapshotFile.Sink.NONE, _ -> {});
        } catch (IOException e) {
            Violation.require(false, "the newest snapshot is not whole: %s", e);
        }
        // Of another history's two snapshots, the older may be the last to be renamed.
        boolean isExpected = newest.zxid() == finishedZxid
                || newest.zxid() == begunZxid
                || begunZxid < newest.zxid() && newest.zxid() < finishedZxid;
        Violation.require(isExpected, "%s is the newest snapshot", newest.file().getFileName());
        long current = epoch("currentEpoch");
        Violation.require(
                newest.zxid() >>> Integer.SIZE <= current && current <= epoch("acceptedEpoch"),
                "ZooKeeper refuses the epochs");
        Violation.require(
                new ZooKeeperFilesRecord(dataDir, dataDir)
                        .change()
                        .equals(Optional.of(ZooKeeperFilesRecord.Change.NONE)),
                "the server refuses its own snapshot");
    }

    private long epoch(String name) throws IOException {
        return Long.parseLong(Files.readString(dataDir.resolve("version-2").resolve(name)));
    }
}
