package org.lockstep.backup;

import com.codahale.metrics.MetricRegistry;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.backup.Restore.Point;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.StorageOptions;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.OfflineReplay;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.BatchReader;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.WatchedInput;
import org.lockstep.zkfiles.recovery.Exporter;

/**
 * What the state was at a moment that {@link ContinuousBackup} has kept. The order is applied to the kept state as a server does it when
 * it starts, and now and then the outcome is compared with what the server had.
 */
final class PastState {
    private static final int BUFFER_BYTES = 1 << 20;
    /** A write can be in a segment that was read this much later, because the backup's server may apply it after the others. */
    static final long APPLY_LAG_MILLIS = 10_000;

    private final Path state;
    private final Path order;
    private final Point until;
    private final Progress progress;
    private final BatchReader batch = new BatchReader();
    private final List<String> remarks = new ArrayList<>();
    /** The servers whose digests have matched the replay, and those whose digests are known to be of another history. */
    private final BitSet comparable = new BitSet();
    private final BitSet incomparable = new BitSet();
    private StateStore stored;
    private StateMachine machine;
    private OfflineReplay replay;
    private Position at;
    private boolean isReached;
    /** The last moment that is restorable, and the last at which the digest was right. */
    private Moment last;
    private Moment verified;
    private long batchMillis;
    private Path next;
    /** Both are null unless somebody observes each request. */
    private SteppedReplay.Observer observer;
    private SteppedReplay steps;

    /** The state file itself is missing or damaged. */
    static final class UnusableException extends IOException {
        private static final long serialVersionUID = 1;

        UnusableException(Path file, IOException cause) {
            super(Verification.unreadable(file, cause), cause);
        }
    }

    private interface Outcome<T> {
        T of(BackupReport report) throws IOException;
    }

    private PastState(Path state, Point until, Progress progress) {
        this.state = state;
        this.order = BackupFiles.orderOf(state);
        this.until = until;
        this.progress = progress;
        comparable.set(0);
    }

    /** Whether it is a state file. Where the first bytes say nothing, because they may be damaged, the name decides. */
    static boolean isKept(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(Long.BYTES), StandardCharsets.US_ASCII);
            return start.startsWith(KeptState.FORMAT_PREFIX) || BackupFiles.hasStateName(file) && !start.startsWith("ZKSN");
        }
    }

    /**
     * Makes a snapshot of it.
     *
     * @param state a file {@code state.ZXID}; its {@code order.ZXID} lies beside it
     * @param work an empty directory for this alone, which the snapshot will be in
     * @param remarks receives what the operator should know, although the restore succeeds
     * @throws ZooKeeperDataException when that moment was not kept
     * @throws IOException when a part that leads to it is missing or damaged
     */
    static Path snapshot(Path state, Point until, Path work, Progress progress, Consumer<String> remarks) throws IOException {
        PastState past = new PastState(state, until, progress);
        return past.replay(work, report -> {
            past.requireReached(report);
            report.remarks().forEach(remarks);
            return past.write(work);
        });
    }

    /** Replays everything, and reads every znode of the outcome. */
    static BackupReport verify(Path state, Path work, Progress progress) throws IOException {
        PastState past = new PastState(state, Point.LATEST, progress);
        try {
            return past.replay(work, report -> {
                try (StoredTree tree = past.tree()) {
                    progress.begin("reading znodes", tree.nodeCount());
                    tree.forEachNode((path, node) -> progress.add(1));
                    Verification.requireLowEpoch(tree.lastZxid());
                } catch (IOException e) {
                    throw new UnusableException(state, e);
                }
                return report;
            });
        } catch (UnusableException e) {
            return BackupReport.unusable(state, e.getMessage());
        }
    }

    /** Replays as far as {@code observer} wants. */
    static void observe(Path state, Progress progress, SteppedReplay.Observer observer) throws IOException {
        PastState past = new PastState(state, Point.LATEST, progress);
        past.observer = observer;
        past.replayInScratch(report -> observer.finished(past.steps, report));
    }

    /** Replays everything up to any damage, and hands out the tree. */
    static void readLast(Path state, Progress progress, Consumer<StoredTree> reader) throws IOException {
        PastState past = new PastState(state, Point.LATEST, progress);
        past.replayInScratch(report -> {
            try (StoredTree tree = past.tree()) {
                reader.accept(tree);
            }
        });
    }

    private void replayInScratch(Consumer<BackupReport> after) throws IOException {
        Path work = Files.createTempDirectory("zkRestore");
        try {
            replay(work, report -> {
                after.accept(report);
                return report;
            });
        } finally {
            DirectoryReplacement.deleteTree(work);
        }
    }

    /** The tree after the replay. The caller closes it. */
    private StoredTree tree() {
        return new StoredTree(stored.snapshot(Long.MAX_VALUE));
    }

    private <T> T replay(Path work, Outcome<T> outcome) throws IOException {
        try (DataDirectory directory = DataDirectory.open(work, StorageOptions.DEFAULT)) {
            KeptState.Head head = load(state, directory);
            if (until.timeMillis() < head.timeMillis()) {
                throw new ZooKeeperDataException(state + " was saved at " + Moment.format(head.timeMillis())
                        + ", after the requested time; use an older backup");
            }
            try (StateStore opened = StateStore.open(directory, new MetricRegistry())) {
                stored = opened;
                machine = new StateMachine(opened, head.options());
                replay = new OfflineReplay(machine, new LostWrites(), DeadlyRequests.inMemory(), opened::write);
                at = head.position();
                if (machine.lastZxid() > until.zxid()) {
                    throw new ZooKeeperDataException(state + " was saved at zxid " + ZooKeeperData.hex(machine.lastZxid())
                            + ", after the requested zxid; use an older backup");
                }
                Moment first = new Moment(machine.lastZxid(), head.timeMillis());
                last = first;
                verified = first;
                if (observer != null) {
                    steps = new SteppedReplay(machine, opened, replay, observer);
                    observer.loaded(steps, first);
                }
                String problem = applyOrder();
                OfflineReplay.checkpoint(machine, at, opened::write);
                return outcome.of(new BackupReport(state, new BackupReport.Range(first, last), problem, remarks, next));
            }
        }
    }

    private void requireReached(BackupReport report) throws IOException {
        if (report.problem() != null) {
            String message = report.problem() + ". " + report.advice();
            if (!until.equals(Point.LATEST) && !Files.exists(order)) {
                throw new ZooKeeperDataException(message); // as for any moment that the files do not cover
            }
            throw new IOException(message);
        }
        if (!isDone() && !hasPassedRequestedTime() && !until.equals(Point.LATEST)) {
            throw new ZooKeeperDataException(order + " ends at " + last + "; choose an earlier point, or use a newer backup");
        }
    }

    private boolean isDone() {
        return isReached || last.zxid() >= until.zxid() || last.timeMillis() - APPLY_LAG_MILLIS >= until.timeMillis();
    }

    private boolean hasPassedRequestedTime() {
        return last.timeMillis() >= until.timeMillis();
    }

    private KeptState.Head load(Path state, DataDirectory directory) throws IOException {
        ReceivedState[] into = new ReceivedState[1];
        try (InputStream in = new BufferedInputStream(WatchedInput.counted(Files.newInputStream(state), progress::add), BUFFER_BYTES)) {
            progress.begin("loading " + state, Files.size(state));
            KeptState.Head head = KeptState.read(in, chunk -> {
                if (into[0] == null) {
                    into[0] = StateFiles.receive(directory, chunk);
                } else {
                    into[0].write(chunk);
                }
            });
            if (into[0] == null || !into[0].isWhole()) {
                throw new IOException("the state backup is incomplete");
            }
            into[0].activate();
            return head;
        } catch (IOException e) {
            throw new UnusableException(state, e);
        } catch (StateTransferException e) {
            throw new UnusableException(state, new IOException(e.getMessage(), e));
        } finally {
            if (into[0] != null) {
                into[0].close();
            }
        }
    }

    /** Returns what is missing or damaged on the way to {@link #until}, or null. */
    private String applyOrder() {
        if (isDone()) {
            return null;
        }
        if (!Files.exists(order)) {
            return order + " is missing, so nothing after zxid " + ZooKeeperData.hex(last.zxid())
                    + " can be restored; put it beside its state file";
        }
        try (OrderReader in = new OrderReader(order)) {
            in.readHeader(KeptState.checksumOf(state));
            progress.begin("replaying " + order, Files.size(order));
            for (KeptOrder part = in.next(); part != null; part = in.next()) {
                if (hasPassedRequestedTime() && part.timeMillis() < until.timeMillis()) {
                    return null; // the clock was set back, so later writes would look like earlier ones
                }
                apply(part);
                if (isDone()) {
                    return null;
                }
            }
            if (hasPassedRequestedTime()) {
                remarks.add(order + " ends just after the requested time, so the last writes before that time may be missing");
            }
            if (in.remark() != null) {
                remarks.add(in.remark());
            }
            if (in.nextZxid() != OrderHeader.NONE) {
                next = state.resolveSibling(BackupFiles.STATE + Long.toHexString(in.nextZxid()));
                remarks.add("after " + last + " and a gap, the backup went on in " + next);
            }
            return null;
        } catch (FileSystemException e) {
            return Verification.unreadable(order, e);
        } catch (IOException e) {
            return e.getMessage();
        } finally {
            progress.end();
        }
    }

    private void apply(KeptOrder part) throws IOException {
        if (!part.range().after().equals(at)) {
            throw new IOException("transactions are missing from " + order + " after zxid " + ZooKeeperData.hex(machine.lastZxid()));
        }
        part.range().forEach(this::begin, this::apply);
        at = part.range().last();
        if (isReached) {
            return;
        }
        // More batches may have the time of the last one, unless the part is whole.
        last = new Moment(machine.lastZxid(), Math.max(last.timeMillis(), part.isWhole() ? part.timeMillis() : batchMillis - 1));
        if (part.isWhole()) {
            compare(part);
        }
    }

    /**
     * The digest sums up a server's history. Servers with equal znodes can have different ones, if they were upgraded from a release
     * that computed it differently. So a server that the backup has switched to counts only if its first digest matches.
     */
    private void compare(KeptOrder part) throws IOException {
        boolean digestDiffers = machine.digest() != part.digest();
        if (machine.lastZxid() != part.zxid() || digestDiffers && comparable.get(part.source())) {
            last = verified;
            throw new IOException("digest mismatch at zxid " + ZooKeeperData.hex(machine.lastZxid()) + " while replaying " + order
                    + ": the server's settings or release changed during the backup");
        }
        if (!digestDiffers) {
            comparable.set(part.source());
            verified = last;
        } else if (!incomparable.get(part.source())) {
            incomparable.set(part.source());
            remarks.add("at " + last + " the backup switched to a server with another digest, so the replay of what that server sent "
                    + "is compared by zxid only");
        }
    }

    private void begin(ViewRecord view) {
        isReached |= machine.baseOf(view.viewId()) > until.zxid();
        if (!isReached) {
            replay.beginView(view);
        }
    }

    private void apply(Slot slot) {
        try {
            batch.wrap(slot.payload(), 0, slot.payload().length);
            batchMillis = batch.timeMillis();
            isReached |= batchMillis > until.timeMillis();
            if (steps == null) {
                isReached = isReached || !replay.applyUpTo(slot, until.zxid());
            } else {
                steps.apply(slot);
                isReached = observer.isDone();
            }
        } catch (MalformedRecordException e) {
            throw new ZooKeeperDataException("slot " + slot.position() + " was written by another release: " + e.getMessage());
        }
        progress.add(slot.payload().length);
    }

    private Path write(Path work) throws IOException {
        try (StoredTree tree = tree()) {
            Path file = work.resolve("snapshot." + Long.toHexString(tree.lastZxid()));
            Exporter.writeSnapshot(tree, file, progress);
            return file;
        }
    }
}
