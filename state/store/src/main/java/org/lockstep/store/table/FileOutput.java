package org.lockstep.store.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.FileCreation;
import org.lockstep.files.GuardedFiles;

/** Writes a new file from start to end. It fsyncs in small steps, so that the disk's queue stays short. */
@NullMarked
final class FileOutput implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final Path path;
    private final Pacing pacing;
    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final Parity parity = new Parity();
    private long size;
    private int unsyncedBytes;
    private boolean finished;

    FileOutput(Path path, Pacing pacing) throws IOException {
        this.path = path;
        this.pacing = pacing;
        // No manifest lists a file with a new number, so one that exists is left over from a crash.
        this.channel = FileCreation.retry(
                path,
                () -> GuardedFiles.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE));
    }

    long size() {
        return size;
    }

    void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            if (!buffer.hasRemaining()) {
                flush();
                syncIfDue();
            }
            int count = Math.min(length - done, buffer.remaining());
            buffer.put(bytes, offset + done, count);
            done += count;
        }
        size += length;
    }

    private void flush() throws IOException {
        buffer.flip();
        parity.add(buffer.array(), buffer.limit());
        GuardedFiles.write(path, channel, buffer);
        unsyncedBytes += buffer.limit();
        pacing.spend(buffer.limit());
        buffer.clear();
    }

    private void syncIfDue() throws IOException {
        if (unsyncedBytes >= pacing.stepBytes()) {
            channel.force(false);
            unsyncedBytes = 0;
        }
    }

    /**
     * Makes the content durable, but not the file's name or its {@link Parity}.
     *
     * @param checksum the file's {@link StoredFile#checksum}
     * @return the content, from which the file can be restored if another program has deleted it meanwhile
     */
    Mapping finish(int checksum) throws IOException {
        flush();
        channel.force(true);
        Mapping content = new Mapping(channel, size);
        channel.close();
        finished = true;
        parity.write(path, checksum);
        return content;
    }

    /** Deletes the file unless it is finished. */
    @Override
    public void close() throws IOException {
        if (!finished) {
            channel.close();
            GuardedFiles.deleteIfExists(path);
        }
    }
}
