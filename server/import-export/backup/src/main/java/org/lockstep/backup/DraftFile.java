package org.lockstep.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DurableFiles;

/**
 * A file of a backup that gets its name only when it is complete and durable. Only its owner may read it. A failed
 * write throws {@link TargetException}, so that it is not mistaken for a failed download.
 */
@NullMarked
final class DraftFile extends OutputStream {
    private final Path directory;
    private final Path path;
    private final FileChannel channel;

    DraftFile(Path directory) throws IOException {
        this(directory, "backup");
    }

    DraftFile(Path directory, String prefix) throws IOException {
        this.directory = directory;
        try {
            path = Files.createTempFile(directory, prefix, ".part");
            channel = FileChannel.open(path, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw e;
        } catch (IOException e) {
            throw new TargetException(directory, e);
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void write(int value) throws TargetException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws TargetException {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
        } catch (IOException e) {
            throw new TargetException(directory, e);
        }
    }

    void sync() throws TargetException {
        try {
            channel.force(true);
        } catch (IOException e) {
            throw new TargetException(directory, e);
        }
    }

    /** Renames it, after {@link #sync}. */
    void publish(Path file) throws TargetException {
        try {
            Files.move(path, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory);
        } catch (IOException e) {
            throw new TargetException(directory, e);
        }
    }

    /** Deletes it unless it was published. */
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            Files.deleteIfExists(path);
        }
    }
}
