package org.lockstep.store.table;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.MetaPages;

/**
 * Reads parts of a file. A read error counts as damage.
 *
 * <p>Background threads read this way instead of through a {@link Mapping}: while one of them waits in a page fault, a
 * garbage collection would stop all threads until the disk answers.
 */
@NullMarked
final class FileInput implements AutoCloseable {
    /** The JDK copies each read through a native buffer, which should stay in the processor's cache. */
    private static final int MAX_READ_BYTES = 64 << 10;

    private final Path path;

    /** Unlike a channel, this is not closed by an interrupt. */
    private final @Nullable RandomAccessFile file;

    private final StoredFile stored;

    /** A file that another program has deleted is read from its memory map, until it is restored. */
    FileInput(StoredFile stored) {
        this.stored = stored;
        this.path = stored.path();
        this.file = open(stored);
    }

    private static @Nullable RandomAccessFile open(StoredFile stored) {
        try {
            return new RandomAccessFile(stored.path().toFile(), "r");
        } catch (FileNotFoundException e) {
            if (Files.notExists(stored.path())) {
                return null;
            }
        }
        try { // it may have been restored just after the first attempt
            return new RandomAccessFile(stored.path().toFile(), "r");
        } catch (FileNotFoundException e) {
            throw cannotOpen(stored.path(), e);
        }
    }

    static DataDirectoryException cannotOpen(Path path, IOException e) {
        return Files.notExists(path)
                ? MetaPages.damaged(path, "it is missing")
                : DataDirectoryException.unusable("dataDir", path, "cannot open " + path, e);
    }

    /** Throws unless the file exists and has this size. */
    static void requireSize(Path path, long expectedBytes) {
        try {
            long bytes = Files.size(path);
            if (bytes != expectedBytes) {
                throw MetaPages.damaged(path, "it has " + bytes + " bytes instead of " + expectedBytes);
            }
        } catch (IOException e) {
            throw cannotOpen(path, e);
        }
    }

    /**
     * Opens the file for one read.
     *
     * @param pacing null for a read that a client waits for
     */
    static void read(StoredFile stored, long offset, byte[] into, int length, @Nullable Pacing pacing) {
        long nanos;
        try (FileInput input = new FileInput(stored)) {
            long start = System.nanoTime();
            input.read(offset, into, length);
            nanos = System.nanoTime() - start;
        }
        if (pacing != null) {
            pacing.spendOnRead(length, nanos);
        }
    }

    /** Fills the first {@code length} bytes of {@code into}. */
    void read(long offset, byte[] into, int length) {
        if (file == null) {
            if (!stored.readMapped(offset, into, length)) {
                throw MetaPages.damaged(path, "it is missing");
            }
            return;
        }
        try {
            file.seek(offset);
            for (int done = 0; done < length; done += MAX_READ_BYTES) {
                file.readFully(into, done, Math.min(length - done, MAX_READ_BYTES));
            }
        } catch (EOFException e) {
            throw MetaPages.damaged(path, "it is truncated");
        } catch (IOException e) {
            throw MetaPages.damaged(path, "reading it failed (" + e.getMessage() + ")");
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
