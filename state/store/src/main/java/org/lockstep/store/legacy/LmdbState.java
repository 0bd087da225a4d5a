package org.lockstep.store.legacy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FreePages;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.StorageOptions;
import org.lockstep.files.TreeCheck;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.StateHealth;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.common.Store;
import org.lockstep.store.table.Table;

/**
 * The materialised state over LMDB. A checkpoint is one transaction, flushed, that holds every change and the position it stands
 * for; so there is nothing to replay but the log behind that position, at any size of the state.
 *
 * <p><b>Threads.</b> {@link #find} and the two forEach methods belong to the state machine's thread; {@link #write} to one other
 * thread, at the same time. More readers take a {@link #snapshot}. {@link #close} comes after all of them have ended.
 */
public final class LmdbState implements Store {
    /** Up to this size every page and node is checked on opening; beyond, that would take longer than a start may ({@link #check}). */
    static final long CHECKED_BYTES_MAX = 32 << 20;
    static final String NODES = "nodes";
    static final String SYSTEM = "system";
    static final byte[] MARK = "mark".getBytes(StandardCharsets.UTF_8);
    static final byte[] CONTENT_DIGEST = "content".getBytes(StandardCharsets.UTF_8);
    private static final byte[] DISK = "disk".getBytes(StandardCharsets.UTF_8);

    private final LmdbEnv env;
    private final DataFiles directory;
    private final Dbi<ByteBuffer> nodes;
    private final EntryTable system;
    private final Map<Table, EntryTable> tables = new EnumMap<>(Table.class);
    private final Deltas deltas;
    private final LargeValues largeValues;
    private final StateReader reader;
    /** Of the state machine's thread. */
    private final NodeKeys comparedKeys = new NodeKeys();
    private final CheckpointWriter writer;
    private volatile long usedBytes;
    private volatile long freeBytes;
    private final ReusableSpace freeSpace;
    private volatile DiskSpace diskSpace = DiskSpace.UNLIMITED;
    private volatile long deltaCount;
    private volatile long mergeBacklog;
    private RuntimeException writeFailure;
    private final StateHealth health;
    private final FreePages.Reader freeList;
    private volatile FreePages freePages = FreePages.UNKNOWN;
    /** Held by the writer over a commit: who has it reads header pages that belong to the newest snapshot. */
    private final Object commitLock = new Object();

    /** Guards every read transaction, so that the map is only moved while none is open. */
    private final Object readLock = new Object();
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<StateExport> exports = new ArrayList<>();
    private Txn<ByteBuffer> readTxn;
    private boolean readTxnActive;

    private LmdbState(LmdbEnv env, DataFiles directory, StateHealth health, DeltaLimits limits) {
        this.env = env;
        this.health = health;
        this.directory = directory;
        this.nodes = env.table(NODES);
        this.system = new EntryTable(env, SYSTEM);
        for (Table table : Table.values()) {
            tables.put(table, new EntryTable(env, tableName(table)));
        }
        this.reader = new StateReader(env, nodes);
        this.deltas = new Deltas(env, nodes, system, readLock, limits);
        this.deltaCount = deltas.size();
        this.largeValues = new LargeValues(env, system);
        this.writer = new CheckpointWriter(env, nodes, tables, deltas, largeValues);
        this.usedBytes = env.usedBytes();
        this.freeBytes = countFreeBytes();
        this.freeSpace = new ReusableSpace(usedBytes, freeBytes);
        this.freeList = new FreePages.Reader(env.file(), env.pageBytes());
    }

    /** The free bytes within the file that new znodes can use, as of the last checkpoint. The file never gets shorter. */
    public long freeBytes() {
        return freeSpace.reusableBytes();
    }

    /** Deltas and snapshots adapt to the free space that was last reported here. Any thread. */
    public void setDiskSpace(DiskSpace space) {
        diskSpace = space;
    }

    public Path file() {
        return env.file();
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public long unmergedEntries() {
        return deltaCount;
    }

    @Override
    public boolean isMergeDue() {
        return mergeBacklog > 0;
    }

    public DiskSpace diskSpace() {
        return diskSpace;
    }

    /** An upper estimate of what LMDB copies to change this many znodes: for each, its leaf and a neighbour or branch. Any thread. */
    public long copiedBytes(int changedNodes) {
        return Math.min(2L * changedNodes * env.pageBytes(), liveBytes());
    }

    /** A checkpoint may need half of the free space, because it cannot reuse the pages that the previous one has replaced. */
    @Override
    public long maxChanges(int rewrittenZnodes) {
        long bytes = diskSpace.stateBytes() / 2 + freeBytes / 2;
        return liveBytes() <= bytes ? Long.MAX_VALUE : bytes / (2L * env.pageBytes());
    }

    public long liveBytes() {
        return usedBytes - freeBytes;
    }

    private long countFreeBytes() {
        try (Txn<ByteBuffer> txn = env.read()) {
            long pages = LmdbEnv.pages(nodes.stat(txn)) + deltas.pages(txn) + largeValues.pages(txn);
            for (EntryTable table : tables.values()) {
                pages += LmdbEnv.pages(table.dbi().stat(txn));
            }
            return usedBytes - pages * env.pageBytes();
        }
    }

    static String tableName(Table table) {
        return table.name().toLowerCase(java.util.Locale.ROOT);
    }

    /** The tables that make up a state, in the order in which they are exported. */
    static List<String> tableNames() {
        List<String> names = new ArrayList<>(List.of(NODES));
        for (Table table : Table.values()) {
            names.add(tableName(table));
        }
        return names;
    }

    /** Makes the file of an empty state that belongs to {@code diskId}. */
    public static void format(Path file, String diskId, StorageOptions options) {
        List<String> names = tableNames();
        names.add(SYSTEM);
        try (LmdbEnv env = LmdbEnv.create(file, options.stateMapBytes(), names.toArray(new String[0]))) {
            EntryTable system = new EntryTable(env, SYSTEM);
            try (Txn<ByteBuffer> txn = env.write()) {
                system.put(txn, DISK, diskId.getBytes(StandardCharsets.UTF_8));
                txn.commit();
            }
        }
    }

    /**
     * Opens the state of {@code directory} as its last checkpoint left it.
     *
     * @throws DataDirectoryException when the file is missing, foreign or damaged
     */
    public static LmdbState open(DataFiles directory, StorageOptions options) {
        return open(directory, options, DeltaLimits.forHeap(Runtime.getRuntime().maxMemory()));
    }

    static LmdbState open(DataFiles directory, StorageOptions options, DeltaLimits limits) {
        MetaPages.requirePresent(directory.stateFile());
        MetaPages meta = MetaPages.read(directory.stateFile());
        StateHealth health = new StateHealth(directory);
        boolean checked = meta.usedBytes() <= CHECKED_BYTES_MAX || meta.isShort() || health.isSuspect();
        if (health.isSuspect()) {
            if (ContentScan.run(directory.stateFile(), meta, () -> true).mismatch()) {
                throw Damage.ofContent(directory.stateFile());
            }
            health.clearMark();
        } else if (checked) {
            TreeCheck.checkWithValues(directory.stateFile(), meta, () -> true, null);
            health.clearMark();
        } else {
            health.markUnchecked();
        }
        health.setChecked(checked);
        LmdbEnv env = LmdbEnv.open(directory.stateFile(), options.stateMapBytes());
        LmdbState state = null;
        try {
            state = new LmdbState(env, directory, health, limits);
            state.freePages = state.freeList.read();
            byte[] disk = state.systemEntry(DISK);
            if (disk == null || !directory.diskId().equals(new String(disk, StandardCharsets.UTF_8))) {
                throw DataDirectoryException.foreignFile(directory.stateFile());
            }
            return state;
        } catch (RuntimeException e) {
            env.close();
            if (state != null) {
                state.freeList.close();
            }
            throw e instanceof LmdbException ? unreadable(directory.stateFile(), e) : e;
        }
    }

    private static DataDirectoryException unreadable(Path file, Throwable e) {
        return MetaPages.damaged(file, "reading it failed (" + e.getMessage() + ")");
    }

    /** Treats a mismatch that a check has found as damage, and returns what the listener was told. Any thread. */
    public RuntimeException reportContentMismatch() {
        return told(Damage.ofContent(env.file()));
    }

    /**
     * Checks every page and node of the last checkpoint while others read and write. Any thread.
     *
     * @param growthBytesMax as for {@link #snapshot}
     * @param isWanted asked often
     * @return null when it was broken off: it is not wanted any more, or the file has grown too much
     * @throws DataDirectoryException when the file is damaged, or cannot be read
     */
    public ContentCheck.Result check(long growthBytesMax, BooleanSupplier isWanted) {
        MetaPages meta;
        Snapshot held;
        synchronized (commitLock) {
            try {
                meta = MetaPages.read(env.file());
            } catch (DataDirectoryException e) {
                throw told(e);
            }
            // The file never gets shorter. What one attempt has left free in it the next one has for nothing.
            held = snapshot(growthBytesMax == Long.MAX_VALUE ? growthBytesMax
                    : Math.min(growthBytesMax, Math.max(liveBytes(), CHECKED_BYTES_MAX) / 2));
        }
        ContentCheck.Result content;
        try {
            content = ContentScan.run(env.file(), meta, () -> !held.ended && isWanted.getAsBoolean());
            if (held.ended) {
                return null;
            }
        } catch (CancellationException | DataDirectoryException e) {
            if (e instanceof DataDirectoryException && !held.ended) { // else its pages may have been used again
                throw told(e);
            }
            return null;
        } finally {
            held.close();
        }
        health.setChecked(true);
        health.clearMark();
        return content;
    }

    @Override
    public StateHealth health() {
        return health;
    }

    /** For every read but {@link #find}, which is too frequent for a lambda. */
    private <T> T read(Supplier<T> reading) {
        synchronized (readLock) {
            try {
                return reading.get();
            } catch (RuntimeException | InternalError e) {
                throw told(e);
            }
        }
    }

    private void visit(Runnable reading) {
        read(() -> {
            reading.run();
            return null;
        });
    }

    private RuntimeException told(Throwable failure) {
        if (failure instanceof LmdbNativeException.PanicException) { // a write has failed, which is no damage
            return env.failed("read", failure);
        }
        // What the binding throws by itself, that the file is closed say, tells nothing about the file.
        boolean ofFile = failure instanceof LmdbNativeException && !(failure instanceof Env.ReadersFullException)
                || LmdbEnv.isImpossibleLength(failure)
                || failure instanceof InternalError; // the JVM's report of an access beyond the end of the mapped file
        RuntimeException e = ofFile ? unreadable(env.file(), failure) : (RuntimeException) failure;
        if (e instanceof DataDirectoryException damage && damage.isDamage()) {
            health.reportDamage(damage);
        } else if (e instanceof IndexOutOfBoundsException || e instanceof IllegalArgumentException
                || e instanceof NegativeArraySizeException) {
            suspect(e); // a damaged length causes these
        }
        return e;
    }

    /** The mark of the last checkpoint; null when there has been none. */
    public byte[] mark() {
        return read(() -> systemEntry(MARK));
    }

    @Override
    public byte[] contentDigest() {
        return read(() -> systemEntry(CONTENT_DIGEST));
    }

    private byte[] systemEntry(byte[] key) {
        try (Txn<ByteBuffer> txn = env.read()) {
            return system.get(txn, key);
        }
    }

    @Override
    public Node find(String path) {
        synchronized (readLock) {
            try {
                return reader.find(activeTxn(), path);
            } catch (RuntimeException | InternalError e) {
                throw told(e);
            }
        }
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        visit(() -> reader.forEachChild(activeTxn(), path, visitor));
    }

    @Override
    public String someChildren(String path, String from, Predicate<String> visitor) {
        return read(() -> reader.someChildren(activeTxn(), path, from, visitor));
    }

    @Override
    public int compareNames(String one, String other) {
        return comparedKeys.compareNames(one, other);
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        visit(() -> tables.get(table).forEach(activeTxn(), visitor));
    }

    private Txn<ByteBuffer> activeTxn() {
        if (!readTxnActive) {
            if (readTxn == null) {
                readTxn = env.read();
            } else {
                readTxn.renew();
            }
            readTxnActive = true;
            reader.begin(readTxn, freePages, deltas, largeValues);
        }
        return readTxn;
    }

    private void closeReadTxn() {
        reader.close();
        if (readTxn != null) {
            readTxn.close();
            readTxn = null;
            readTxnActive = false;
        }
    }

    /** The reader sees the newest checkpoint from its next call on, and an idle one does not pin the pages of an old one. */
    private void restReader() {
        synchronized (readLock) {
            if (readTxnActive) {
                readTxn.reset();
                readTxnActive = false;
            }
        }
    }

    /**
     * Writes {@code checkpoint} in one transaction and flushes it. Commits of {@link LargeValues} may come first. The caller
     * must call {@link #mergeStep} while there is a {@link #mergeBacklog}.
     *
     * @throws LogFailedException when the medium fails; the state then stands where it stood, and the process must stop
     */
    public void writeWithoutMerging(Checkpoint checkpoint) {
        modify(() -> {
            synchronized (commitLock) { // preparing may create tables, which is a commit too
                deltas.adaptToDisk(diskSpace.stateBytes(), freeBytes);
                LmdbEnv.Change changes = writer.prepare(checkpoint, directory.featureLevel() > SharedSettings.LEVEL_MIN, this::commit);
                commit(txn -> {
                    changes.run(txn);
                    system.put(txn, MARK, checkpoint.mark());
                    system.put(txn, CONTENT_DIGEST, checkpoint.contentDigest());
                });
            }
        });
    }

    /** How many written updates the merge of {@link Deltas} lags behind; 0 if no step is due. Any thread. */
    public long mergeBacklog() {
        return mergeBacklog;
    }

    /** Merges about 2 MiB of pages. The thread and the failures are those of {@link #write}. */
    public void mergeStep() {
        modify(() -> deltas.mergeStep(this::commit));
    }

    private void modify(Runnable commits) {
        if (writeFailure != null) {
            throw new LogFailedException(writeFailure.getMessage(), writeFailure);
        }
        try {
            commits.run();
        } catch (LmdbNativeException.PageCorruptedException | LmdbNativeException.PageNotFoundException
                | DataDirectoryException e) {
            writeFailure = told(e);
            throw writeFailure;
        } catch (LmdbException e) {
            writeFailure = LmdbEnv.isImpossibleLength(e) ? told(e) : env.failed("write a checkpoint to", e);
            throw writeFailure;
        }
        usedBytes = env.usedBytes();
        freeBytes = countFreeBytes();
        freeSpace.update(usedBytes, freeBytes);
        deltas.adaptToDisk(diskSpace.stateBytes(), freeBytes);
        deltaCount = deltas.size();
        mergeBacklog = deltas.mergeBacklog();
        synchronized (readLock) {
            List.copyOf(exports).forEach(export -> export.endIfOutgrown(usedBytes));
            snapshots.stream().filter(each -> usedBytes > each.usedBytesMax).toList().forEach(Snapshot::close);
        }
    }

    private void commit(LmdbEnv.Change change) {
        visit(this::activeTxn); // keeps the reader off the new commit until its free pages are known
        synchronized (commitLock) {
            env.commit(change, this::growMap);
            freePages = freeList.read();
        }
        restReader();
    }

    /** Only the writer, outside its transaction; readers are shut out, and snapshots and exports end. */
    private void growMap() {
        synchronized (readLock) {
            closeReadTxn();
            endReaders();
            env.grow();
        }
    }

    private void endReaders() {
        List.copyOf(snapshots).forEach(Snapshot::close);
        List.copyOf(exports).forEach(StateExport::end);
    }

    /** Whether a snapshot or an export is open: pages are not used again meanwhile. Any thread may ask. */
    public boolean isPinned() {
        synchronized (readLock) {
            return !snapshots.isEmpty() || !exports.isEmpty();
        }
    }

    /**
     * The last checkpoint, to be copied to another server; null before the first. See {@link StateExport} for what it costs.
     *
     * @param chunkBytes about how large its chunks are
     * @param growthBytesMax by how much the file may grow before the export is ended
     */
    public StateExport export(int chunkBytes, long growthBytesMax) {
        return openReader(txn -> {
            byte[] mark = system.get(txn, MARK);
            if (mark == null) {
                txn.close();
                return null;
            }
            List<Dbi<ByteBuffer>> exported = new ArrayList<>(List.of(nodes));
            tables.values().forEach(table -> exported.add(table.dbi()));
            StateExport[] made = new StateExport[1];
            made[0] = new StateExport(new StateExport.Source(readLock, txn, exported, deltas, largeValues, env.file(),
                    () -> exports.remove(made[0]), this::told), directory.diskId(), mark, chunkBytes, usedBytesMax(growthBytesMax),
                    liveBytes());
            exports.add(made[0]);
            return made[0];
        });
    }

    /** Gives a new transaction to a reader that keeps it. If that fails, it is closed, or the file could never be. */
    private <T> T openReader(Function<Txn<ByteBuffer>, T> opening) {
        return read(() -> {
            Txn<ByteBuffer> txn = env.read();
            try {
                return opening.apply(txn);
            } catch (RuntimeException | Error e) {
                txn.close();
                throw e;
            }
        });
    }

    /** No reader is worth more than half of the free disk space. */
    private long usedBytesMax(long growthBytesMax) {
        return usedBytes + Math.min(growthBytesMax, diskSpace.stateBytes() / 2);
    }

    /**
     * A view of the last checkpoint for one more reading thread; it stays the same while checkpoints go on. Any thread may ask.
     *
     * @param growthBytesMax by how much the file may grow before the view is ended
     */
    public Snapshot snapshot(long growthBytesMax) {
        return openReader(txn -> {
            Snapshot snapshot = new Snapshot(txn, usedBytesMax(growthBytesMax));
            snapshots.add(snapshot);
            return snapshot;
        });
    }

    /**
     * An unchanging view of one checkpoint. Its pages cannot be reused while it is open, so the file grows: keep it short. It is
     * ended from outside when the file has grown too much, or its map has to; every method then throws IllegalStateException.
     */
    public final class Snapshot implements StateSnapshot {
        private final Txn<ByteBuffer> txn;
        private final long usedBytesMax;
        private final StateReader own = new StateReader(env, nodes);
        private volatile boolean ended;

        private Snapshot(Txn<ByteBuffer> txn, long usedBytesMax) {
            this.txn = txn;
            this.usedBytesMax = usedBytesMax;
            own.begin(txn, freePages, deltas, largeValues);
        }

        /** The mark of the checkpoint this shows; null before the first. */
        public byte[] mark() {
            return read(() -> system.get(open(), MARK));
        }

        @Override
        public Node find(String path) {
            return read(() -> own.find(open(), path));
        }

        /** {@inheritDoc} The state machine's reader waits meanwhile: {@link #children} is for nodes that may have very many. */
        @Override
        public void forEachChild(String path, Consumer<String> visitor) {
            visit(() -> own.forEachChild(open(), path, visitor));
        }

        /**
         * Some children of {@code path} with their nodes, by their paths.
         *
         * @param after the last one that was had before; null for the first ones
         * @param bytesMax about how much to read: the state machine's reader waits meanwhile
         * @return empty behind the last
         */
        public Map<String, Node> children(String path, String after, int bytesMax) {
            return read(() -> own.children(open(), path, after, bytesMax));
        }

        @Override
        public void forEach(Table table, EntryVisitor visitor) {
            visit(() -> tables.get(table).forEach(open(), visitor));
        }

        private Txn<ByteBuffer> open() {
            if (ended) {
                throw new IllegalStateException("the snapshot was aborted: the state file has outgrown its growth "
                        + "limit or its memory map");
            }
            return txn;
        }

        @Override
        public void close() {
            synchronized (readLock) {
                if (!ended) {
                    ended = true;
                    own.close();
                    txn.close();
                    snapshots.remove(this);
                }
            }
        }
    }

    @Override
    public void close() {
        synchronized (readLock) {
            endReaders();
            closeReadTxn();
            env.close();
        }
        freeList.close();
        health.clearMark();
    }
}
