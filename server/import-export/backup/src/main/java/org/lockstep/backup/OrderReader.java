package org.lockstep.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;

/**
 * Reads the segments of a file {@code order.ZXID} of either version, and tells damage from an unfinished last append.
 * A backup may be appending to the file meanwhile.
 */
@NullMarked
final class OrderReader implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;
    private boolean hasHeader;
    /** Null in version 1, and if it is damaged. */
    private @Nullable OrderHeader header;

    private long size;
    private long offset;

    OrderReader(Path file) throws IOException {
        this.file = file;
        this.channel = FileChannel.open(file);
    }

    /** To be called first. */
    void readHeader(long stateChecksum) throws IOException {
        byte[] bytes = read(0, OrderHeader.BYTES);
        String format = new String(bytes, 0, Math.min(bytes.length, Long.BYTES), StandardCharsets.US_ASCII);
        hasHeader = format.startsWith(OrderHeader.FORMAT_PREFIX);
        if (hasHeader && !format.equals(OrderHeader.FORMAT)) {
            throw new IOException(file + " " + KeptState.unknownFormat(format, OrderHeader.FORMAT));
        }
        if (hasHeader) {
            header = OrderHeader.decode(bytes);
            if (header == null) { // perhaps it was being rewritten
                header = OrderHeader.decode(read(0, OrderHeader.BYTES));
            }
            offset = OrderHeader.BYTES;
        }
        size = channel.size();
        if (header != null && header.stateChecksum() != stateChecksum) {
            throw new IOException(file + " belongs to another backup than the state file beside it");
        }
    }

    /**
     * Returns the next segment, or null at the end.
     *
     * @throws IOException if the file is damaged or truncated from here on
     */
    @Nullable
    KeptOrder next() throws IOException {
        ByteBuffer head = ByteBuffer.wrap(read(offset, KeptOrder.HEAD_BYTES));
        long available = size - offset - KeptOrder.HEAD_BYTES;
        if (available < 0 || head.remaining() < KeptOrder.HEAD_BYTES) {
            return endsEarly();
        }
        int length = head.getInt();
        int checksum = head.getInt();
        if (!KeptOrder.isValidLength(length)) {
            return invalid("invalid segment length " + length);
        }
        if (length > available) {
            boolean wrongLength = hasHeader
                    ? header != null && size >= header.length()
                    : KeptOrder.holdsSegment(
                            channel.map(FileChannel.MapMode.READ_ONLY, size - available, available), checksum);
            return wrongLength ? invalid("invalid segment length " + length) : endsEarly();
        }
        byte[] body = read(offset + KeptOrder.HEAD_BYTES, length);
        if (Checksums.of(body) != checksum) {
            return invalid("checksum mismatch");
        }
        offset += KeptOrder.HEAD_BYTES + length;
        return KeptOrder.decode(body);
    }

    private @Nullable KeptOrder invalid(String problem) throws IOException {
        if (header == null || offset < header.length()) {
            throw new IOException(file + " is damaged at byte " + offset + ": " + problem);
        }
        return null;
    }

    private @Nullable KeptOrder endsEarly() throws IOException {
        if (header != null && offset < header.length()) {
            throw new IOException(
                    file + " is truncated: it has " + size + " bytes, but " + header.length() + " were written");
        }
        if (hasHeader && header == null) {
            throw new IOException(file + " is damaged: its header is invalid");
        }
        if (offset == 0) {
            throw new IOException(file + " is damaged or truncated: it has no complete segment");
        }
        return null;
    }

    /** After the last segment: what the operator should know about the end of the file, or null. */
    @Nullable
    String remark() {
        String unfinished = "ignored the last " + (size - offset) + " bytes of " + file + ", an unfinished append";
        if (hasHeader) {
            return offset < size ? unfinished : null;
        }
        return (offset < size ? unfinished + "; " : "") + file
                + " has format version 1, which cannot show whether its end was cut off";
    }

    /** Where the last segment that was returned ends. */
    long offset() {
        return offset;
    }

    /** As {@link OrderHeader#nextZxid}. */
    long nextZxid() {
        return header == null ? OrderHeader.NONE : header.nextZxid();
    }

    /** Returns fewer bytes at the end of the file. */
    private byte[] read(long from, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, from + buffer.position()) < 0) {
                return Arrays.copyOf(buffer.array(), buffer.position());
            }
        }
        return buffer.array();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
