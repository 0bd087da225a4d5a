package org.lockstep.zkfiles.io;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.FreeBytes;

/** A temporary file to append to and read from. It has no name, so a crash leaves nothing behind. Not thread-safe. */
@NullMarked
public final class ScratchFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path directory;
    private final LongConsumer beforeGrowth;
    private final FileChannel channel;
    private final ByteBuffer pending = ByteBuffer.allocate(BUFFER_BYTES);
    private long writtenBytes;

    /**
     * @param beforeGrowth receives the size of each write to the disk, and may throw to prevent it
     * @throws DataDirectoryException here and in every method, if the file cannot be written or read
     */
    public ScratchFile(Path directory, LongConsumer beforeGrowth) {
        this.beforeGrowth = beforeGrowth;
        this.directory = directory;
        try {
            channel = FileChannel.open(
                    createIn(directory),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    /** The directory for the temporary files of work that has no target directory. */
    public static Path defaultDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    static Path createIn(Path directory) throws IOException {
        // A target directory is created only after success, so until then the nearest one above it takes its place.
        return Files.createTempFile(FreeBytes.nearestExisting(directory), "lockstep", ".tmp");
    }

    /** Unchecked, so that no caller mistakes it for damage in the file that it is reading. */
    static DataDirectoryException failure(Path directory, Exception cause) {
        String other =
                directory.equals(defaultDirectory()) ? ", or choose another with JVMFLAGS=-Djava.io.tmpdir=DIR" : "";
        // LMDB reports a full disk as an I/O error.
        long freeMegabytes = FreeBytes.nearestExisting(directory).toFile().getUsableSpace() >> 20;
        return new DataDirectoryException(
                Kind.UNUSABLE,
                "cannot keep temporary files in " + directory + ", where " + freeMegabytes + " MB are free (" + cause
                        + "); check that the directory is writable and has free space" + other,
                cause);
    }

    public long size() {
        return writtenBytes + pending.position();
    }

    /** Returns the offset of {@code bytes} in the file. */
    public long append(byte[] bytes) {
        long offset = size();
        for (int done = 0; done < bytes.length; ) {
            int length = Math.min(bytes.length - done, pending.remaining());
            pending.put(bytes, done, length);
            done += length;
            if (!pending.hasRemaining()) {
                flush();
            }
        }
        return offset;
    }

    public byte[] read(long offset, int length) {
        if (offset + length > writtenBytes) {
            flush();
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            while (bytes.hasRemaining()) {
                if (channel.read(bytes, offset + bytes.position()) < 0) {
                    throw new EOFException();
                }
            }
        } catch (IOException e) {
            throw failure(directory, e);
        }
        return bytes.array();
    }

    private void flush() {
        beforeGrowth.accept(pending.position());
        pending.flip();
        try {
            while (pending.hasRemaining()) {
                writtenBytes += channel.write(pending, writtenBytes);
            }
        } catch (IOException e) {
            throw failure(directory, e);
        }
        pending.clear();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }
}
