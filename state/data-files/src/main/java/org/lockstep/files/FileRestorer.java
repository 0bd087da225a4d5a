package org.lockstep.files;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes deleted files back, and keeps track of those that are still missing. A file gets its name only once it is
 * complete and fsynced. Thread-safe.
 */
@NullMarked
public final class FileRestorer {
    private static final Logger LOG = LoggerFactory.getLogger(FileRestorer.class);
    private static final String DRAFT = "lockstep.restoring";
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int MAX_LOGGED_NAMES = 10;

    /** A failure that lasts is logged again after this many checks. */
    private static final int CHECKS_PER_REMINDER = 30;

    /** What large copies leave free beside a server that has no reserve, because a full disk would stop it. */
    private static final long MIN_KEPT_BYTES = 16 << 20;

    private final OwnFiles ownFiles;
    private final Object copyLock = new Object();
    private final Object directoryLock = new Object();
    private final Set<Path> missing = new ConcurrentSkipListSet<>();
    private final AtomicInteger deletedCount = new AtomicInteger();
    private final Set<Path> unconfirmed = new HashSet<>();
    private final Set<Path> newlyDeleted = new TreeSet<>();
    private final Set<Path> newlyRestored = new TreeSet<>();
    private final Set<Path> failed = new HashSet<>();
    private final List<String> newFailures = new ArrayList<>();
    private volatile List<Path> recreatedDirectories = List.of();
    private volatile Supplier<DiskSpace> budget = () -> DiskSpace.UNLIMITED;
    private int checks;

    /** The content of a deleted file. */
    public interface Content {
        /** Fills the first {@code length} bytes of {@code into}. */
        void read(long offset, byte[] into, int length) throws IOException;
    }

    /** Puts a file back. */
    public interface Step {
        void run() throws IOException;
    }

    FileRestorer(OwnFiles ownFiles) {
        this.ownFiles = ownFiles;
    }

    /** Deletes what a crash during a copy has left in {@code directory}. */
    public static void removeDraft(Path directory) throws IOException {
        GuardedFiles.deleteIfExists(directory.resolve(DRAFT));
    }

    /**
     * The server begins to serve.
     *
     * @param directories those that {@link #recreateDirectories} covers from now on
     * @param space supplies the server's reserve and claims
     */
    public void beginServing(List<Path> directories, Supplier<DiskSpace> space) {
        recreatedDirectories = directories;
        budget = space;
    }

    /** Unless the server reopens, a directory that is gone by now stays so, because a script may be resetting it. */
    public void endServing() {
        if (!ownFiles.isReopening()) {
            recreatedDirectories = List.of();
        }
    }

    /** Creates the deleted directories again. It covers all, because a state without its log would not start. */
    public void recreateDirectories() {
        synchronized (directoryLock) {
            for (Path directory : recreatedDirectories) {
                if (Files.notExists(directory)) {
                    restore(directory, () -> {
                        GuardedFiles.run(directory, () -> OwnerOnly.createDirectory(directory));
                        DurableFiles.syncDirectory(directory.resolveSibling(""));
                    });
                }
            }
        }
    }

    /** Whether the last check has found a file that cannot be restored. */
    public synchronized boolean hasFailures() {
        return !failed.isEmpty();
    }

    /** The files that the server needs and has not restored. Never blocks. */
    public List<Path> missing() {
        return List.copyOf(missing);
    }

    /** How many files were found deleted since the last call. */
    public int takeDeletedCount() {
        return deletedCount.getAndSet(0);
    }

    /** Restores {@code file} with {@code step}, and returns false if that fails. */
    public boolean restore(Path file, Step step) {
        return attempt(file, () -> {
            step.run();
            noteRestored(file);
        });
    }

    /** Restores {@code file} with this content, and returns false if that fails. */
    public boolean restore(Path file, long bytes, Content content) {
        return restore(file, () -> copy(file, bytes, content));
    }

    /** As {@link #restore(Path, long, Content)}. */
    public boolean restore(Path file, byte[] content) {
        return restore(
                file, content.length, (at, into, length) -> System.arraycopy(content, (int) at, into, 0, length));
    }

    /** Restores {@code file} from an open descriptor, which nobody may write to any more. */
    public void restore(Path file, FileChannel source) {
        restore(
                file,
                () -> copy(file, source.size(), (offset, into, length) -> {
                    ByteBuffer buffer = ByteBuffer.wrap(into, 0, length);
                    while (buffer.hasRemaining()) {
                        if (source.read(buffer, offset + buffer.position()) < 0) {
                            throw new EOFException("it was truncated");
                        }
                    }
                }));
    }

    /** Records {@code file} as missing, and the failure of {@code step} as the reason why it stays so. */
    boolean attempt(Path file, Step step) {
        noteMissing(file);
        boolean interrupted = Thread.interrupted(); // it would close the channels
        try {
            ownFiles.requireOwnRoot(file);
            step.run();
            noteSuccess(file);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            noteFailure(file, e);
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Records these files as missing, and returns whether copies of this total size leave the server its reserve and
     * claims. A deleted file keeps its disk space for as long as the server uses it.
     */
    public boolean hasRoomFor(List<Path> files, long bytes) {
        DiskSpace space = budget.get();
        long keptBytes = Math.max(MIN_KEPT_BYTES, space.claimedBytes() + space.comfortableBytes());
        boolean fits = true;
        for (Path file : files) {
            fits &= attempt(file, () -> requireFreeBytes(file, bytes + keptBytes));
        }
        return fits;
    }

    private static void requireFreeBytes(Path file, long bytes) throws IOException {
        Path directory = file.resolveSibling("");
        if (!Files.isWritable(directory)) {
            throw new IOException(directory + " is missing or not writable");
        }
        if (FreeBytes.at(directory) < bytes) {
            throw new IOException(directory + " needs " + ((bytes >> 20) + 1) + " MB of free space");
        }
    }

    private void copy(Path file, long bytes, Content content) throws IOException {
        Path draft = file.resolveSibling(DRAFT);
        synchronized (copyLock) {
            requireFreeBytes(file, bytes + DiskSpace.MIN_MARGIN_BYTES);
            try {
                FileCreation.retry(file, () -> {
                    write(draft, bytes, content);
                    GuardedFiles.move(draft, file);
                    return file;
                });
                DurableFiles.syncDirectory(file.resolveSibling(""));
            } finally {
                GuardedFiles.deleteIfExists(draft);
            }
        }
    }

    private static void write(Path draft, long bytes, Content content) throws IOException {
        byte[] part = new byte[(int) Math.min(bytes, BUFFER_BYTES)];
        try (FileChannel out = GuardedFiles.open(
                draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (long at = 0; at < bytes; at += part.length) {
                ByteBuffer buffer = ByteBuffer.wrap(part, 0, (int) Math.min(part.length, bytes - at));
                content.read(at, part, buffer.limit());
                while (buffer.hasRemaining()) {
                    out.write(buffer);
                }
            }
            out.force(true);
        }
    }

    /** Records the deletion of a file that a start does not need. */
    public synchronized void noteDeleted(Path file) {
        newlyDeleted.add(file);
        deletedCount.incrementAndGet();
    }

    private synchronized void noteMissing(Path file) {
        unconfirmed.remove(file);
        if (missing.add(file)) {
            noteDeleted(file);
        }
    }

    synchronized void noteRestored(Path file) {
        missing.remove(file);
        newlyRestored.add(file);
    }

    private synchronized void noteSuccess(Path file) {
        failed.remove(file);
    }

    synchronized void noteFailure(Path file, Exception cause) {
        noteMissing(file);
        if (failed.add(file)) {
            newFailures.add(file + " (" + cause + ")");
        }
    }

    /** Runs a check of all files. Those that it does not find missing again are back, or no longer needed. */
    public void recheck(Runnable check) {
        synchronized (this) {
            unconfirmed.addAll(missing);
            if (++checks % CHECKS_PER_REMINDER == 0) {
                failed.clear();
            }
        }
        check.run();
        synchronized (this) {
            missing.removeAll(unconfirmed);
            failed.removeAll(unconfirmed);
            unconfirmed.clear();
        }
        log();
    }

    /** Logs what has happened since the last call. */
    public synchronized void log() {
        if (ownFiles.replacement() != null) {
            return; // the files were not deleted by mistake, and are not meant to come back
        }
        if (!newlyDeleted.isEmpty()) {
            LOG.error(
                    "Files of this server were deleted or moved: {}. Stop any cleanup job that covers them"
                            + " (docs/tasks/troubleshooting.md#files-were-deleted)",
                    describe(List.copyOf(newlyDeleted)));
        }
        if (!newlyRestored.isEmpty()) {
            LOG.info("Restored deleted files without any loss: {}", describe(List.copyOf(newlyRestored)));
        }
        if (!newFailures.isEmpty()) {
            LOG.error(
                    "Cannot restore deleted files: {}. This server loses their content if it stops without them",
                    describe(newFailures));
        }
        newlyDeleted.clear();
        newlyRestored.clear();
        newFailures.clear();
    }

    private static String describe(List<?> items) {
        List<String> first =
                items.stream().limit(MAX_LOGGED_NAMES).map(Object::toString).toList();
        int others = items.size() - first.size();
        return String.join(", ", first) + (others > 0 ? " and " + others + " more" : "");
    }
}
