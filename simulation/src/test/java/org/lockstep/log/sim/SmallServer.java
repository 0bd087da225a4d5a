package org.lockstep.log.sim;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.lsm.TableLimits;

/** The real state of one server on a small disk of its own. Its merges run only when they are told to. */
final class SmallServer implements AutoCloseable {
    private static final StorageOptions OPTIONS = new StorageOptions(16 << 20, 16 << 10, 0);
    private static final TableLimits LIMITS =
            new TableLimits(2 << 10, 1 << 20, 4 << 20, 64 << 10, 512 << 10, 1 << 20, 8 << 20);
    private static final int MAX_STEPS = 10_000;

    /** The server claims space for this many. */
    static final int EPHEMERALS = 300;

    private final VolatileDisk disk;
    private final Scheduler scheduler;
    private final long reserveBytes;
    private final TableLimits limits;
    private final int servers;
    private final DataDirectory directory;
    private StateStore state;
    private long nanos;
    private long checkpoints;
    private long receivedChunks;

    SmallServer(Random random, Path home, long diskBytes, long reserveBytes) throws IOException {
        this(random, home, diskBytes, reserveBytes, LIMITS, 1);
    }

    /** @param servers the size of its ensemble */
    SmallServer(Random random, Path home, long diskBytes, long reserveBytes, TableLimits limits, int servers)
            throws IOException {
        this.limits = limits;
        this.servers = servers;
        this.reserveBytes = reserveBytes;
        disk = VolatileDisk.withoutPowerLoss(random);
        scheduler = new Scheduler(random);
        attach();
        directory = DataDirectory.open(Files.createDirectory(home), OPTIONS, "boot");
        open();
        settle();
        disk.setFreeBytes(diskBytes);
    }

    /** Sends the file operations that follow to this server's disk. */
    private void attach() {
        FileCalls.attach(disk, scheduler);
    }

    private void open() {
        try {
            StateFiles.removeLeftovers(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        state = new StateStore(directory, limits, () -> nanos += TimeUnit.SECONDS.toNanos(10), new MetricRegistry());
    }

    void restart() {
        attach();
        state.close();
        open();
    }

    DiskSpace measure() {
        attach();
        Violation.require(!disk.ranFull(), "the disk has run full");
        return state.updateDiskSpace(disk.freeBytes(), disk.freeBytes(), reserveBytes, EPHEMERALS, servers);
    }

    /** Returns whether merges have more to do. */
    boolean merge(int steps) {
        for (int i = 0; i < steps; i++) {
            measure();
            state.mergeStep();
            if (!state.isMergeDue()) {
                return false;
            }
        }
        return true;
    }

    /** Lets merges finish. */
    DiskSpace settle() {
        Violation.require(!merge(MAX_STEPS), "merges do not end: %s", measure());
        return measure();
    }

    /** @param changes the new data length of each path, or null to delete it */
    void write(Map<String, Integer> changes) {
        measure();
        for (int steps = 0; state.mergeBacklog() >= StateStore.WRITERS_WAIT; steps++) {
            Violation.require(steps < MAX_STEPS, "writers wait for ever: %s", measure());
            merge(1);
        }
        long zxid = ++checkpoints;
        Checkpoint checkpoint = new Checkpoint() {
            @Override
            public byte[] mark() {
                return Long.toString(zxid).getBytes(StandardCharsets.US_ASCII);
            }

            @Override
            public int nodeCount() {
                return changes.size();
            }

            @Override
            public void writeTo(Sink sink) {
                changes.forEach((path, length) -> sink.node(
                        path,
                        length == null
                                ? null
                                : new Node(1, zxid, 1, 0, 0, 0, 0, 0, 0, 0, AclList.OPEN, new byte[length])));
            }
        };
        try {
            state.writeWithoutMerging(checkpoint);
        } finally {
            Violation.require(!disk.ranFull(), "admitted writes do not fit");
        }
    }

    /** The size of the state's files, without what is reported as obsolete. */
    long liveBytes() {
        return state.usedBytes() - measure().usage().obsoleteBytes();
    }

    boolean isPinned() {
        return state.isPinned();
    }

    OutgoingState export() {
        return state.export(64 << 10, Long.MAX_VALUE);
    }

    /** Replaces the state with {@code source}. */
    void receive(byte[] header, OutgoingState source) {
        measure();
        try (IncomingState copy = state.receive(header)) {
            for (byte[] chunk = source.next(); chunk != null; chunk = source.next()) {
                copy.write(chunk);
                receivedChunks++;
            }
        } finally {
            Violation.require(!disk.ranFull(), "a transfer has filled the disk");
        }
        state.close();
        StateFiles.received(directory).activate();
        open();
    }

    long receivedChunks() {
        return receivedChunks;
    }

    void discardState() {
        attach();
        state.close();
        try {
            StateFiles.discard(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open();
    }

    /** @param bytes negative to give them back */
    void takeByOtherProgram(long bytes) {
        disk.setFreeBytes(disk.freeBytes() - bytes);
    }

    void verify(Map<String, Integer> lengths) {
        int[] count = {0};
        state.forEachChild("/", name -> count[0]++);
        Violation.require(count[0] == lengths.size(), "%d znodes instead of %d", count[0], lengths.size());
        lengths.forEach((path, length) ->
                Violation.require(state.find(path).dataLength() == length, "znode %s is wrong", path));
    }

    @Override
    public void close() {
        attach();
        state.close();
        directory.close();
    }
}
