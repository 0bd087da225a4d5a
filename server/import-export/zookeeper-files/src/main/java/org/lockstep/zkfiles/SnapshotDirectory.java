package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.IoBudget;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.SpareSpace;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.zkfiles.io.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a server's {@link OwnSnapshot}s and the epochs to {@code version-2}. After a crash at any point, the newest
 * snapshot is whole, and both ZooKeeper and Lockstep start. One thread at a time.
 */
@NullMarked
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    /** zkServer.sh waits for a stop while this file exists. */
    private static final String DRAFT = "next-snapshot.tmp";
    /** So that a copy which has just listed the directory still finds a snapshot. */
    private static final int KEPT = 2;

    private final Path directory;
    private final SpareSpace space;
    private final IoBudget budget;
    private final ZooKeeperFilesRecord record;

    public SnapshotDirectory(SpareSpace space, IoBudget budget) {
        this.directory = space.dataDir().resolve("version-2");
        this.space = space;
        this.budget = budget;
        this.record = new ZooKeeperFilesRecord(space.dataDir(), space.dataLogDir());
    }

    /**
     * Makes {@code tree} the newest snapshot, and returns its file. Own snapshots with a higher zxid are taken for
     * those of another history, and renamed.
     *
     * @throws CancellationException once {@code isCancelled} holds
     */
    public Path write(WholeTree tree, boolean isOfStop, BooleanSupplier isCancelled) throws IOException {
        requireNoForeignFiles(tree.lastZxid());
        Path draft = createDraft();
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            SnapshotWriter writer = new SnapshotWriter(new Content(tree, isOfStop, isCancelled));
            // A running server leaves half of the spare space to its other optional work.
            makeRoom(isOfStop ? writer.length() : 2 * writer.length());
            writer.setDatabaseId(OwnSnapshot.databaseId(isOfStop, Instant.now()));
            writer.write(new PacedOutput(channel), Progress.silent());
            channel.force(true);
            requireNoForeignFiles(tree.lastZxid());
            Path file = publish(draft, tree.lastZxid());
            if (isOfStop) {
                moveLogsAside();
            }
            return file;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** A new record would hide them from the next start. */
    private void requireNoForeignFiles(long zxid) throws IOException {
        ZooKeeperFiles files = ZooKeeperFiles.in(directory, space.dataLogDir().resolve("version-2"));
        if (record.hasArrivals()
                || files.logs().stream().anyMatch(log -> log.zxid() - 1 > zxid)
                || files.snapshots().stream()
                        .anyMatch(each -> each.zxid() > zxid && OwnSnapshot.of(each.file(), each.zxid()) == null)) {
            throw new IOException("version-2 has a snapshot or log that does not belong to this server's data;"
                    + " move it away, or restore it with lockstep restore");
        }
    }

    /** Outside of version-2 if it can be renamed from there, because tar fails on a file that grows or vanishes. */
    private Path createDraft() throws IOException {
        if (!Files.isDirectory(directory)) {
            OwnerOnly.createDirectory(directory);
            DurableFiles.syncDirectory(space.dataDir());
        }
        Path inside = OwnerOnly.replaceFile(directory.resolve(DRAFT));
        try {
            return Files.move(inside, space.dataDir().resolve(DRAFT), StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            return inside;
        }
    }

    /** Gives up the older snapshot if fewer than {@code bytes} are spare, and throws if that is not enough. */
    public void makeRoom(long bytes) throws IOException {
        if (space.forFilesIn(directory) < bytes) {
            keepNewest(1);
            if (space.forFilesIn(directory) < bytes) {
                throw new IOException("the disk lacks " + Math.ceilDiv(bytes, 1 << 20) + " MB of spare space;"
                        + " free up space, or enlarge the disk");
            }
        }
    }

    private Path publish(Path draft, long zxid) throws IOException {
        record.beginChange();
        // ZooKeeper refuses to start if the epochs are behind its newest snapshot.
        List<OwnSnapshot> abandoned =
                own().stream().filter(each -> each.zxid() > zxid).toList();
        writeEpochs(abandoned.isEmpty() ? zxid : abandoned.getFirst().zxid());
        Path file = Files.move(draft, fileOf(zxid), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(directory);
        DurableFiles.syncDirectory(space.dataDir()); // the rename has changed both directories
        for (OwnSnapshot each : abandoned) {
            Path aside = directory.resolve("abandoned." + Long.toHexString(each.zxid()));
            Files.move(each.file(), aside, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory);
            LOG.warn("{} is ahead of this server's data, so it has another history. It is now {}", each.file(), aside);
        }
        writeEpochs(zxid);
        record.update();
        keepNewest(KEPT);
        return file;
    }

    /** A ZooKeeper leader would bring a follower up to date from them, and leave out all writes of Lockstep. */
    private void moveLogsAside() {
        Path logs = space.dataLogDir().resolve("version-2");
        Path aside = logs.resolve("before-takeover");
        try {
            for (ZooKeeperFiles.Named log : ZooKeeperFiles.in(directory, logs).logs()) {
                Files.move(
                        log.file(),
                        OwnerOnly.ensureDirectory(aside).resolve(log.file().getFileName()));
            }
            if (Files.exists(aside)) {
                DurableFiles.syncDirectory(aside);
                DurableFiles.syncDirectory(logs);
                record.update();
            }
        } catch (IOException e) {
            LOG.error("Cannot move ZooKeeper's old logs to {} ({}). Do so before you start ZooKeeper", aside, "" + e);
        }
    }

    /** The accepted epoch must never be below the current one. */
    private void writeEpochs(long zxid) throws IOException {
        long epoch = zxid >>> Integer.SIZE;
        List<String> names = List.of("acceptedEpoch", "currentEpoch");
        for (String name : ZooKeeperFiles.in(directory, directory).currentEpoch() > epoch ? names.reversed() : names) {
            Path file = directory.resolve(name);
            if (ZooKeeperFiles.epoch(file) != epoch) {
                DurableFiles.write(file, Long.toString(epoch));
            }
        }
    }

    private void keepNewest(int count) throws IOException {
        for (OwnSnapshot old : own().stream().skip(count).toList()) {
            if (old.file().equals(fileOf(old.zxid()))) { // a compressed or renamed copy is somebody's backup
                Files.deleteIfExists(old.file());
            }
        }
    }

    /** Newest first. */
    private List<OwnSnapshot> own() {
        return ZooKeeperFiles.in(directory, directory).snapshots().stream()
                .map(each -> OwnSnapshot.of(each.file(), each.zxid()))
                .filter(Objects::nonNull)
                .toList();
    }

    private Path fileOf(long zxid) {
        return directory.resolve("snapshot." + Long.toHexString(zxid));
    }

    /** A backup must not bring locks back. ZooKeeper's followers would keep ephemerals without a session for ever. */
    private record Content(WholeTree tree, boolean hasSessions, BooleanSupplier isCancelled) implements WholeTree {
        @Override
        public long lastZxid() {
            return tree.lastZxid();
        }

        @Override
        public Map<Long, Integer> sessions() {
            return hasSessions ? tree.sessions() : Map.of();
        }

        @Override
        public void forEachNode(BiConsumer<String, Node> visitor) {
            tree.forEachNode((path, node) -> {
                if (isCancelled.getAsBoolean()) {
                    throw new CancellationException("the server is closing");
                }
                if (hasSessions || !Owner.isSession(node.owner)) {
                    visitor.accept(path, node);
                }
            });
        }
    }

    /** Fsyncs in small steps, so that the log's fsyncs never queue behind much. */
    private final class PacedOutput extends OutputStream {
        private final FileChannel channel;
        private long unsyncedBytes;

        PacedOutput(FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            makeRoom(length);
            ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            budget.pay(length);
            unsyncedBytes += length;
            if (unsyncedBytes >= budget.stepBytes()) {
                channel.force(false);
                unsyncedBytes = 0;
            }
        }
    }
}
