package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.FileRestorer;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.NoSpaceException;
import org.lockstep.store.table.BlockSizes;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.StoredFile;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.TableWriter;
import org.lockstep.store.table.ValueFile;
import org.lockstep.store.table.ValueWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the files of one state: it commits new {@link Version versions}, and deletes a file once neither the current
 * version nor a pinned one has it. Only the writing thread commits and deletes.
 */
@NullMarked
final class Versions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Versions.class);
    private static final long ALWAYS_CACHED_BYTES = 64 << 20;

    /** Whoever reads the current version without a {@link Pin} holds this lock. */
    final Object readLock = new Object();

    /** Windows cannot replace a file that is being read. */
    private final Object manifestLock = new Object();

    /** Keeps {@link #close} from overlapping with {@link #restoreDeleted}. */
    private final Object restoreLock = new Object();

    private final String diskId;
    private final TableNames names;
    private final TableLimits limits;
    private final Set<StoredFile> files = new HashSet<>();
    /** The files that readers were still using when this was closed. Guarded by {@link #readLock}. */
    private final Set<StoredFile> unclosedFiles = new HashSet<>();

    private final List<Pin> pins = new CopyOnWriteArrayList<>();

    /** Null while the state is being built: commits are not durable then. */
    private volatile @Nullable Path manifest;

    /** What the manifest says. Guarded by {@link #manifestLock}. */
    private Version stored = Version.EMPTY;

    /** What it may say instead, after a failed commit. None follows, so these files stay open until the close. */
    private volatile Version failed = Version.EMPTY;

    private long storedNextNumber;

    /** Tells the stored manifest from any other. Null while it is unknown what is stored. */
    private @Nullable String storedLabel;

    private volatile Version current;
    private volatile long usedBytes;
    private volatile BlockSizes blockSizes = BlockSizes.of(List.of());
    private long nextNumber;
    private long cacheBytes = -1;
    private volatile boolean fitsInMemory = true;
    private volatile boolean closed;

    /** Keeps the files of a version until it is closed, or aborted for keeping too much. */
    final class Pin implements AutoCloseable {
        final Version version;
        private final LongSupplier keptBytesMax;
        private final boolean isCopy;
        private boolean ended;
        private boolean reading;

        private Pin(Version version, LongSupplier keptBytesMax, boolean isCopy) {
            this.isCopy = isCopy;
            this.version = version;
            this.keptBytesMax = keptBytesMax;
        }

        /** False if the pin has ended. Otherwise the files stay until {@link #endRead}, even if it ends meanwhile. */
        synchronized boolean beginRead() {
            reading = !ended;
            return reading;
        }

        void endRead() {
            synchronized (this) {
                reading = false;
                if (ended) {
                    pins.remove(this);
                }
            }
            if (closed) {
                closeUnpinnedFiles();
            }
        }

        @Override
        public synchronized void close() {
            ended = true;
            if (!reading) {
                pins.remove(this);
            }
        }
    }

    /** Begins an empty state, which has no manifest until {@link #publish}. */
    Versions(String diskId, TableNames names, TableLimits limits) {
        this.diskId = diskId;
        this.names = names;
        this.limits = limits;
        this.current = Version.EMPTY;
        this.nextNumber = 1;
    }

    /** Opens the state that {@code manifest}, read from {@code file}, lists. It changes no file. */
    Versions(Path file, Manifest manifest, TableLimits limits) {
        this(manifest.diskId(), manifest.names(), limits);
        this.manifest = file;
        nextNumber = manifest.nextNumber();
        current = manifest.open();
        stored = current;
        storedNextNumber = nextNumber;
        storedLabel = labelOf(nextNumber, manifest.mark());
        files.addAll(current.files());
        usedBytes = bytesOf(files);
        blockSizes = BlockSizes.of(files);
        adaptReadAhead();
    }

    /** Read-ahead refills the page cache quickly, but only does harm if the tables do not fit there. */
    private void adaptReadAhead() {
        long bytes = current.tableBytes();
        if (bytes >= ALWAYS_CACHED_BYTES && cacheBytes < 0) {
            cacheBytes = PageCache.bytes();
        }
        fitsInMemory = bytes < ALWAYS_CACHED_BYTES || bytes <= cacheBytes;
        for (StoredFile file : files) {
            if (!fitsInMemory && file instanceof Table table) {
                table.disableReadAhead();
            }
        }
    }

    /** Whether the page cache has room for all tables. */
    boolean fitsInMemory() {
        return fitsInMemory;
    }

    Version current() {
        return current;
    }

    TableLimits limits() {
        return limits;
    }

    Path directory() {
        return names.directory();
    }

    long usedBytes() {
        return usedBytes;
    }

    /** Of the current version's tables. */
    BlockSizes blockSizes() {
        return blockSizes;
    }

    /** @param filterKeys see {@link TableWriter.Layout} */
    TableWriter newTable(long filterKeys, Pacing pacing) {
        long number = nextNumber++;
        return new TableWriter(names.table(number), number, limits.layout(current.tableBytes(), filterKeys), pacing);
    }

    ValueWriter newValueFile(Pacing pacing) throws IOException {
        long number = nextNumber++;
        return new ValueWriter(names.values(number), number, pacing);
    }

    /**
     * Makes {@code next} the current version, durably if the state is published. A failure leaves it open which is
     * stored, unless it is a {@link NoSpaceException}: the new files are then left to {@link #deleteUnused}.
     */
    void commit(Version next) {
        files.addAll(next.files());
        try {
            if (manifest != null) {
                synchronized (manifestLock) {
                    detectOverwrite(manifest);
                    storedLabel = null;
                    Manifest.write(manifest, diskId, names, nextNumber, next);
                    stored = next;
                    storedNextNumber = nextNumber;
                    storedLabel = labelOf(nextNumber, next.mark());
                }
            }
            replace(next);
            blockSizes = BlockSizes.of(next.files());
            deleteUnused();
            adaptReadAhead();
        } catch (NoSpaceException e) {
            synchronized (manifestLock) {
                storedLabel = labelOf(storedNextNumber, stored.mark());
            }
            throw LmdbEnv.failed(names.directory(), "write the manifest in", e);
        } catch (IOException e) {
            failed = next;
            throw LmdbEnv.failed(names.directory(), "replace the manifest in", e);
        }
    }

    /** Whether the current version has this file, or that of a failed commit, which may be stored nevertheless. */
    boolean mayList(ValueFile file) {
        return current.values().containsKey(file.number()) || failed.values().containsKey(file.number());
    }

    private static String labelOf(long nextNumber, byte @Nullable [] mark) {
        return nextNumber + Arrays.toString(mark);
    }

    /** A plain {@code cp} writes into the existing files, so only their content shows that they were replaced. */
    private void detectOverwrite(Path file) {
        try {
            if (storedLabel != null) {
                Manifest found = Manifest.read(file);
                if (!storedLabel.equals(labelOf(found.nextNumber(), found.mark()))) {
                    GuardedFiles.reportOverwritten(file);
                }
            }
        } catch (DataDirectoryException e) {
            LOG.debug("{} is missing or damaged, so it is not from a copy", file, e);
        }
    }

    /** Throws if the stored manifest is damaged. A deleted one is left to {@link #restoreDeleted}. Any thread. */
    void verifyManifest() {
        synchronized (manifestLock) {
            if (manifest != null && Files.exists(manifest)) {
                Manifest.read(manifest);
            }
        }
    }

    /** Writes the manifest again if it has a damaged copy, or only one. Any thread. */
    void renewManifest() {
        synchronized (manifestLock) {
            Path file = manifest;
            try {
                if (file != null && storedLabel != null && Files.exists(file)) {
                    detectOverwrite(file);
                    byte[] content = Manifest.encode(diskId, names, storedNextNumber, stored);
                    if (!Arrays.equals(Files.readAllBytes(file), content)) {
                        DurableFiles.write(file, content);
                        LOG.info("Rewrote {}, which had only one intact copy of its content", file);
                    }
                }
            } catch (IOException e) {
                LOG.warn("Cannot rewrite {}; the next checkpoint or scrub does: {}", file, e.toString());
            }
        }
    }

    /** Writes back the current files that another program has deleted, if all of them fit. Any thread. */
    void restoreDeleted(FileRestorer restorer) {
        synchronized (restoreLock) {
            Path file = manifest;
            if (closed || file == null) {
                return;
            }
            if (!deletedFilesOf(current).isEmpty()) {
                restoreTables(restorer);
            }
            restoreManifest(restorer, file);
        }
    }

    /** Includes those of a failed commit. */
    private List<StoredFile> deletedFilesOf(Version version) {
        return Stream.concat(version.files().stream(), failed.files().stream())
                .distinct()
                .filter(file -> Files.notExists(file.path()))
                .toList();
    }

    private void restoreTables(FileRestorer restorer) {
        try (Pin pin = pin(() -> Long.MAX_VALUE, false)) {
            pin.beginRead();
            try {
                List<StoredFile> deleted = deletedFilesOf(pin.version);
                if (!restorer.hasRoomFor(deleted.stream().map(StoredFile::path).toList(), bytesOf(deleted))) {
                    return;
                }
                for (StoredFile file : deleted) {
                    if (restorer.hasRoomFor(List.of(file.path()), file.bytes())) { // clients write meanwhile
                        restore(restorer, file);
                    }
                }
            } finally {
                pin.endRead();
            }
        }
    }

    private static void restore(FileRestorer restorer, StoredFile file) {
        restorer.restore(file.path(), file.bytes(), (offset, into, length) -> {
            if (!file.readMapped(offset, into, length)) {
                throw new IOException("it is too large for a memory map");
            }
        });
    }

    private void restoreManifest(FileRestorer restorer, Path file) {
        synchronized (manifestLock) {
            detectOverwrite(file);
            // A first manifest may not have been written yet.
            if (storedNextNumber > 0 && Files.notExists(file)) {
                restorer.restore(file, Manifest.encode(diskId, names, storedNextNumber, stored));
            }
        }
    }

    /**
     * Writes back the deleted files just before {@link #close}. Each is closed as soon as it is copied, which frees its
     * space for the next.
     */
    void restoreForClosing(FileRestorer restorer) {
        synchronized (restoreLock) {
            Path manifestFile = manifest;
            if (closed || manifestFile == null) {
                return;
            }
            List<StoredFile> deleted = deletedFilesOf(current);
            Set<StoredFile> others = new HashSet<>(files);
            deleted.forEach(others::remove);
            closeFiles(others);
            restoreManifest(restorer, manifestFile);
            for (StoredFile file : deleted) {
                restore(restorer, file);
                closeFiles(Set.of(file));
            }
        }
    }

    /** Switches to a version with the same files and content, which need not be stored at once. */
    void replace(Version next) {
        synchronized (readLock) {
            current = next;
        }
    }

    /** Writes the first manifest. */
    void publish(Path file) {
        manifest = file;
        try {
            commit(current);
        } catch (LogFailedException e) {
            manifest = Files.notExists(file) ? null : file;
            throw e;
        }
    }

    /**
     * @param keptBytesMax how much of its files may be outdated before the pin is ended
     * @param isCopy true for a backup or transfer, false for a check
     */
    Pin pin(LongSupplier keptBytesMax, boolean isCopy) {
        synchronized (readLock) {
            Pin pin = new Pin(current, keptBytesMax, isCopy);
            pins.add(pin);
            if (closed) {
                pin.close();
            }
            return pin;
        }
    }

    boolean isPinned() {
        return !pins.isEmpty();
    }

    /** The size of the largest version that a backup or transfer is reading; 0 if none is. */
    long bytesBeingCopied() {
        return pins.stream()
                .filter(pin -> pin.isCopy)
                .mapToLong(pin -> bytesOf(pin.version.files()))
                .max()
                .orElse(0);
    }

    void abortCopies() {
        pins.stream().filter(pin -> pin.isCopy).forEach(Pin::close);
    }

    void deleteUnused() throws IOException {
        Set<StoredFile> inUse = new HashSet<>(current.files());
        Set<StoredFile> pinned = new HashSet<>();
        for (Pin pin : pins) {
            List<StoredFile> outdated = pin.version.files();
            outdated.removeIf(inUse::contains);
            if (bytesOf(outdated) > pin.keptBytesMax.getAsLong()) {
                pin.close();
            }
            if (pins.contains(pin)) {
                pinned.addAll(outdated);
            }
        }
        delete(file -> !inUse.contains(file) && !pinned.contains(file));
    }

    private void delete(Predicate<StoredFile> isUnused) throws IOException {
        List<StoredFile> unused = files.stream()
                .filter(isUnused)
                .sorted(Comparator.comparing(StoredFile::path))
                .toList();
        for (StoredFile file : unused) {
            file.close();
            TableFiles.delete(file.path());
            files.remove(file);
        }
        usedBytes = bytesOf(files);
    }

    private static long bytesOf(Collection<StoredFile> some) {
        return some.stream().mapToLong(StoredFile::bytes).sum();
    }

    /** Deletes what failed writes have left. No file may be being written. */
    void deleteUncommitted() throws IOException {
        Set<Path> known = files.stream().map(StoredFile::path).collect(Collectors.toSet());
        for (Path file : TableNames.list(names.directory())) {
            if (TableNames.generationOf(file) == names.generation() && !known.contains(file)) {
                TableFiles.delete(file);
            }
        }
    }

    /** Closes all files, and deletes those of a state that was never published. */
    @Override
    public void close() throws IOException {
        synchronized (restoreLock) {
            closeFiles(Set.copyOf(files));
        }
        if (manifest == null) {
            deleteUncommitted();
        }
    }

    private void closeFiles(Set<StoredFile> some) {
        synchronized (readLock) {
            closed = true;
            pins.forEach(Pin::close);
            unclosedFiles.addAll(some);
            files.removeAll(some);
            closeUnpinnedFiles();
        }
    }

    /** A file that stays mapped keeps its disk space, which the state that replaces this one may need. */
    private void closeUnpinnedFiles() {
        synchronized (readLock) {
            Set<StoredFile> unpinned = new HashSet<>(unclosedFiles);
            pins.forEach(pin -> pin.version.files().forEach(unpinned::remove));
            unpinned.forEach(StoredFile::close);
            unclosedFiles.removeAll(unpinned);
        }
    }
}
