package org.lockstep.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** Appends segments to a file {@code order.ZXID}, and keeps its {@link OrderHeader} current. */
@NullMarked
final class OrderWriter implements AutoCloseable {
    private final Path directory;
    private final Path file;
    private final FileChannel channel;
    private OrderHeader header;

    /** @param header what the file holds so far */
    OrderWriter(Path directory, Path file, OrderHeader header) throws IOException {
        this.directory = directory;
        this.file = file;
        this.header = header;
        this.channel = FileChannel.open(file, StandardOpenOption.WRITE);
    }

    Path file() {
        return file;
    }

    long length() {
        return header.length();
    }

    void append(KeptOrder segment) throws TargetException {
        byte[] bytes = segment.encode();
        try {
            write(bytes, header.length());
            channel.force(false);
        } catch (IOException e) {
            try {
                channel.truncate(header.length());
            } catch (IOException again) {
                e.addSuppressed(again); // readers ignore the unfinished append
            }
            throw new TargetException(directory, e);
        }
        replaceHeader(new OrderHeader(header.stateChecksum(), header.length() + bytes.length, OrderHeader.NONE));
    }

    /** Records that the backup goes on in another pair of files, so that their loss can be noticed. */
    void continuedAt(long stateZxid) throws TargetException {
        replaceHeader(new OrderHeader(header.stateChecksum(), header.length(), stateZxid));
    }

    private void replaceHeader(OrderHeader next) throws TargetException {
        try {
            write(next.encode(), 0);
            channel.force(false);
            header = next;
        } catch (IOException e) {
            throw new TargetException(directory, e);
        }
    }

    private void write(byte[] bytes, long offset) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            channel.write(buffer, offset + buffer.position());
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
