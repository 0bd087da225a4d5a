package org.lockstep.store.lsm;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FileRestorer;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.IoBudget;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.NoSpaceException;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.common.StateHealth;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.store.table.BlockSizes;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Parity;
import org.lockstep.store.table.StoredFile;
import org.lockstep.store.table.Table;

/**
 * The state in tables that are written once. {@link Version} describes their structure.
 *
 * <p>The methods of {@link StateBase} belong to the state machine's thread. Writing and merging belong to one other
 * thread. The rest may be called from any thread.
 */
@NullMarked
public abstract class TableStore implements StateBase, AutoCloseable {
    /** The {@link #mergeBacklog} at which no further write is admitted. */
    public static final long WRITERS_WAIT = Integer.MAX_VALUE;

    /** Up to this size, every byte is checked before the state is used. Larger states are checked as they are read. */
    private static final long CHECKED_BYTES_MAX = 32 << 20;

    /** A change can add a deletion mark, and another in a small table. It also rewrites the parent, data included. */
    private static final int MARK_BYTES_PER_CHANGE = 1 << 10;

    private final DataFiles directory;
    private final FileRestorer restorer;
    private final Versions versions;
    private final StateHealth health;
    private final ZnodeReader reader;
    private final TableFetches fetches;
    private final NodeKeys comparedKeys = new NodeKeys();
    private final Lookup writerLookup = new Lookup();
    private final NodeRecords writerRecords;
    private final CheckpointRuns checkpoints;
    private final Merger merger;

    /** For reads that nobody is held up by. */
    private final Pacing background;

    private volatile DiskSpace diskSpace = DiskSpace.UNLIMITED;
    private volatile boolean mergeDue = true;
    private @Nullable Throwable writeFailure;

    private interface Modification {
        void run() throws IOException;
    }

    /**
     * Opens the state that the directory's manifest lists.
     *
     * @throws DataDirectoryException if it is missing, foreign or damaged
     */
    @SuppressWarnings("this-escape") // no method that a subclass overrides is called
    protected TableStore(DataFiles directory, TableLimits limits, LongSupplier nanoTime) {
        Manifest manifest = Manifest.read(directory.manifestFile());
        if (!manifest.diskId().equals(directory.diskId())) {
            throw DataDirectoryException.foreignFile(directory.manifestFile());
        }
        this.directory = directory;
        restorer = directory.heldFiles().restorer();
        versions = new Versions(directory.manifestFile(), manifest, limits);
        health = new StateHealth(directory);
        writerRecords = newRecords();
        IoBudget budget = directory.ioBudget();
        background = new Pacing(budget, () -> false);
        Pacing urgent = new Pacing(budget, () -> true);
        checkpoints = new CheckpointRuns(versions, writerLookup, writerRecords, urgent);
        merger = new Merger(versions, writerLookup, writerRecords, budget, this::currentSpace, nanoTime);
        reader = new ZnodeReader(newRecords(), null, merger::skipped);
        fetches = new TableFetches(
                versions,
                reader,
                () -> new ZnodeReader(newRecords(), urgent, (group, marks) -> {}),
                () -> versions.pin(() -> Long.MAX_VALUE, false));
        try {
            checkAtStart();
        } catch (RuntimeException e) {
            closeFiles();
            throw e;
        }
    }

    private void checkAtStart() {
        if (health.isSuspect()) {
            check();
        } else if (versions.usedBytes() <= CHECKED_BYTES_MAX) {
            VersionCheck check = newCheck(versions.current());
            do {
                health.setChecked(!check.verifyNextPart());
            } while (!health.isChecked());
        }
    }

    private NodeRecords newRecords() {
        return new NodeRecords(directory.manifestFile());
    }

    private VersionCheck newCheck(Version version) {
        return new VersionCheck(version, directory.manifestFile(), background);
    }

    /** The reported figure can be a second old, and merges write a lot in that time. */
    private DiskSpace currentSpace() {
        return diskSpace.atMost(FreeBytes.at(versions.directory()));
    }

    /** The mark of the last checkpoint; null before the first. */
    public byte @Nullable [] mark() {
        return versions.current().mark();
    }

    @Override
    public byte @Nullable [] contentDigest() {
        return versions.current().contentDigest();
    }

    @Override
    public @Nullable Node find(String path) {
        synchronized (versions.readLock) {
            try {
                return reader.find(versions.current(), path);
            } catch (DataDirectoryException | InternalError e) {
                throw report(e);
            }
        }
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        synchronized (versions.readLock) {
            try {
                reader.forEachChild(versions.current(), path, visitor);
            } catch (DataDirectoryException | InternalError e) {
                throw report(e);
            }
        }
    }

    @Override
    public @Nullable String someChildren(String path, @Nullable String from, Predicate<String> visitor) {
        synchronized (versions.readLock) {
            try {
                return reader.someChildren(versions.current(), path, from, visitor);
            } catch (DataDirectoryException | InternalError e) {
                throw report(e);
            }
        }
    }

    @Override
    public Fetches fetches() {
        return fetches;
    }

    /** How often something was read from the disk ahead of a request. */
    public long fetchCount() {
        return fetches.count();
    }

    @Override
    public int compareNames(String one, String other) {
        return comparedKeys.compareNames(one, other);
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        try (StateSnapshot snapshot = snapshot(Long.MAX_VALUE)) {
            snapshot.forEach(table, visitor);
        }
    }

    /**
     * Writes {@code checkpoint} atomically and durably.
     *
     * @throws LogFailedException if the disk fails; the process must then stop. Only if a {@link NoSpaceException} is
     *     {@linkplain NoSpaceException#behind behind} it, nothing has changed, and the call may be repeated
     */
    public void writeWithoutMerging(Checkpoint checkpoint) {
        modify("write a checkpoint to", () -> merger.added(checkpoints.write(checkpoint)));
        mergeDue = true;
    }

    /** Writes {@code checkpoint}, and does all background work that is due. */
    public void write(Checkpoint checkpoint) {
        writeWithoutMerging(checkpoint);
        while (isMergeDue()) {
            mergeStep();
        }
    }

    /** Does a short step of background work. It fails as a checkpoint does. */
    public void mergeStep() {
        modify("merge the tables in", () -> mergeDue = merger.step());
    }

    private void modify(String doing, Modification modification) {
        if (writeFailure != null) {
            throw new LogFailedException(
                    "an earlier operation on " + versions.directory() + " failed: " + writeFailure.getMessage(),
                    writeFailure);
        }
        try {
            runAndExplain(doing, modification);
        } catch (RuntimeException | Error e) {
            if (NoSpaceException.behind(e) == null) {
                writeFailure = e;
            } else {
                modify("delete unfinished tables in", merger::discardUnfinished);
            }
            throw e;
        }
    }

    private void runAndExplain(String doing, Modification modification) {
        try {
            modification.run();
        } catch (IOException e) {
            throw LmdbEnv.failed(versions.directory(), doing, e);
        } catch (DataDirectoryException | InternalError e) {
            throw report(e);
        }
    }

    /** Writes back the files that another program has deleted. Any thread. */
    public void restoreDeleted() {
        versions.restoreDeleted(restorer);
    }

    /** Whether {@link #mergeStep} may have something to do. */
    public boolean isMergeDue() {
        return mergeDue;
    }

    /** How far merges have fallen behind, as a number of small updates. Writers are slowed accordingly. */
    public long mergeBacklog() {
        long owedBytes = merger.owedBytes();
        return owedBytes >= diskSpace.changeBytesMax() ? WRITERS_WAIT : owedBytes / StateMachine.MIN_CHANGE_BYTES;
    }

    /** The number of stored updates that are not merged yet. */
    public long unmergedEntries() {
        return versions.current().sumOfRuns(run -> run.table().entries());
    }

    /** The free space that merges need in order to reclaim any, apart from what they have taken already. */
    public long mergeRoomBytes() {
        return merger.claimedBytes(diskSpace);
    }

    /** About how much space merges can reclaim. */
    public long obsoleteBytes() {
        return merger.policy(diskSpace).obsoleteBytes();
    }

    public long unmergedBytes() {
        return versions.current().runBytes();
    }

    /** How often the runs have been merged into the base. */
    public long sweeps() {
        return merger.sweeps();
    }

    public long fileCount() {
        return versions.current().files().size();
    }

    private PinnedReader pin(long growthBytesMax, boolean isCopy, Function<String, RuntimeException> aborted) {
        Versions.Pin pin =
                versions.pin(() -> Math.min(growthBytesMax, currentSpace().extraStateBytesMax()), isCopy);
        return new PinnedReader(pin, this::report, aborted);
    }

    /**
     * A view of the last checkpoint.
     *
     * @param growthBytesMax how much disk space it may keep from being reused before it is aborted
     */
    public StateSnapshot snapshot(long growthBytesMax) {
        return new TableSnapshot(
                pin(growthBytesMax, true, IllegalStateException::new),
                new ZnodeReader(newRecords(), background, (group, marks) -> {}));
    }

    /** The last checkpoint in {@link StateChunks}; null before the first. The limit is that of {@link #snapshot}. */
    public @Nullable OutgoingState export(int chunkBytes, long growthBytesMax) {
        PinnedReader pinned = pin(growthBytesMax, true, StateTransferException::new);
        Version version = pinned.version();
        if (version.mark() == null) {
            pinned.close();
            return null;
        }
        var header =
                new StateChunks.Header(directory.diskId(), version.newestSequence(), version.entries(), version.mark());
        return new TableExport(pinned, header, newRecords(), chunkBytes, background);
    }

    /** Whether a snapshot, export or check is open. */
    public boolean isPinned() {
        return versions.isPinned();
    }

    /**
     * Checks all of the last checkpoint, while others read and write.
     *
     * @param growthBytesMax as for {@link #snapshot}
     * @return null if it was aborted, or is no longer wanted
     * @throws DataDirectoryException if the state is damaged
     */
    public ContentCheck.@Nullable Result check(long growthBytesMax, BooleanSupplier isWanted) {
        try (PinnedReader pinned = pin(growthBytesMax, false, CancellationException::new)) {
            pinned.read(version -> {
                versions.verifyManifest();
                return version;
            });
            VersionCheck check = newCheck(pinned.version());
            int stepBytes = versions.limits().stepBytes();
            ContentCheck.Result result = null;
            while (result == null && isWanted.getAsBoolean()) {
                result = pinned.<ContentCheck.@Nullable Result>read(version -> check.step(stepBytes));
            }
            if (result != null) {
                health.setChecked(true);
                if (!result.mismatch()) {
                    health.clearMark();
                }
            }
            return result;
        } catch (CancellationException e) {
            return null;
        }
    }

    /** Renews the redundancy that is damaged, or that an older release has not written. It must follow a check. */
    public void protect(BooleanSupplier isWanted) {
        try (PinnedReader pinned = pin(Long.MAX_VALUE, false, CancellationException::new)) {
            for (StoredFile file : pinned.version().files()) {
                if (isWanted.getAsBoolean()) {
                    pinned.read(version -> {
                        Parity.ensure(file, background);
                        return version;
                    });
                }
            }
        } catch (CancellationException e) {
            // the next scrub does the rest
        }
        versions.renewManifest();
    }

    /** Checks the state now, and treats a wrong content digest as damage. */
    public void check() {
        ContentCheck.Result content = check(Long.MAX_VALUE, () -> true);
        if (content != null && content.mismatch()) {
            throw reportContentMismatch();
        }
    }

    @Override
    public void suspect(RuntimeException symptom) {
        health.reportSuspicion(symptom);
    }

    private RuntimeException report(Throwable cause) {
        RuntimeException failure = cause instanceof RuntimeException known
                ? known
                : MetaPages.damaged(directory.manifestFile(), "a file that it lists is truncated or unreadable");
        if (failure instanceof DataDirectoryException damage && damage.isDamage()) {
            health.reportDamage(damage);
        }
        return failure;
    }

    /** Reports a wrong content digest as damage, and returns what the listener was told. */
    public RuntimeException reportContentMismatch() {
        return report(Damage.ofContent(directory.manifestFile()));
    }

    public StateHealth health() {
        return health;
    }

    /** Also prompts a look at the merges, which depend on the free space and on what readers have noticed. */
    public void setDiskSpace(DiskSpace space) {
        diskSpace = space;
        mergeDue = true;
    }

    /** What was last reported to {@link #setDiskSpace}. */
    public DiskSpace diskSpace() {
        return diskSpace;
    }

    /** The size of the files. */
    public long usedBytes() {
        return versions.usedBytes();
    }

    /** At most how much disk space a checkpoint needs to change this many znodes, besides their own size. */
    public long copiedBytes(int changedNodes) {
        BlockSizes blocks = versions.blockSizes();
        long bytes = (long) changedNodes * MARK_BYTES_PER_CHANGE + blocks.sumOfLargest(changedNodes);
        return Math.min(bytes, blocks.tableBytes());
    }

    @Override
    public long maxChanges(int rewrittenZnodes) {
        long bytes = diskSpace.requestBytesMax();
        BlockSizes blocks = versions.blockSizes();
        if (blocks.tableBytes() <= bytes) {
            return Long.MAX_VALUE;
        }
        return Math.max(0, bytes - blocks.sumOfLargest(rewrittenZnodes)) / MARK_BYTES_PER_CHANGE;
    }

    /** Writes back the deleted files of a published state first, which needs free space for only one of them. */
    @Override
    public void close() {
        closeFiles();
    }

    private void closeFiles() {
        fetches.close();
        try (versions;
                merger) {
            versions.restoreForClosing(restorer);
        } catch (IOException e) {
            throw directory.unusable("cannot remove unfinished tables in " + versions.directory(), e);
        }
    }
}
