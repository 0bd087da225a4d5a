package org.lockstep.zkfiles.io;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Adler32;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;

/**
 * Reads jute fields from a stream of any length and keeps the Adler-32 of all that was read, as a snapshot's seals want it. Not
 * thread-safe.
 */
public final class JuteInput implements AutoCloseable {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int BUFFER_BYTES = 1 << 18;
    /** Far above any {@code jute.maxbuffer}: a longer field is a damaged length. */
    private static final int FIELD_BYTES_MAX = 1 << 30;
    private static final int ENTRIES_MAX = 1 << 24;

    private final long heapFieldBytesMax = Runtime.getRuntime().maxMemory() / 4;
    private final InputStream in;
    private final Adler32 adler = new Adler32();
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    /** Up to here the buffer is in {@link #adler}. */
    private int summed;

    public JuteInput(InputStream in) {
        this.in = in;
    }

    /** The Adler-32 of everything read so far. */
    public long checksum() {
        adler.update(buffer, summed, position - summed);
        summed = position;
        return adler.getValue();
    }

    /** Whether nothing follows. */
    public boolean isAtEnd() throws IOException {
        return position == limit && !fill(1);
    }

    /** How many bytes follow, if they are fewer than {@code max}; else {@code max}. */
    public int remaining(int max) throws IOException {
        fill(max);
        return Math.min(max, limit - position);
    }

    public int readInt() throws IOException {
        need(Integer.BYTES);
        int value = (int) INT.get(buffer, position);
        position += Integer.BYTES;
        return value;
    }

    public long readLong() throws IOException {
        need(Long.BYTES);
        long value = (long) LONG.get(buffer, position);
        position += Long.BYTES;
        return value;
    }

    /** A string; null for null. */
    public String readString() throws IOException {
        int length = readLength();
        if (length < 0) {
            return null;
        }
        need(length);
        String text = new String(buffer, position, length, StandardCharsets.UTF_8);
        position += length;
        return text;
    }

    /** A buffer; null for null. */
    public byte[] readBuffer() throws IOException {
        int length = readLength();
        return length < 0 ? null : readBytes(length);
    }

    public byte[] readBytes(int length) throws IOException {
        need(length);
        byte[] bytes = new byte[length];
        System.arraycopy(buffer, position, bytes, 0, length);
        position += length;
        return bytes;
    }

    public byte readByte() throws IOException {
        need(1);
        return buffer[position++];
    }

    public List<Acl> readAcls() throws IOException {
        List<Acl> acls = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            acls.add(new Acl(readInt(), new Id(readString(), readString())));
        }
        return acls;
    }

    /** How many entries follow; a null vector has none. */
    public int readCount() throws IOException {
        int count = readInt();
        if (count < -1 || count > ENTRIES_MAX) {
            throw new IOException("invalid list length " + count);
        }
        return Math.max(0, count);
    }

    private int readLength() throws IOException {
        int length = readInt();
        if (length < -1 || length > FIELD_BYTES_MAX) {
            throw new IOException("invalid field length " + length);
        }
        if (length > heapFieldBytesMax) { // in a large file, the bytes for a damaged length would all come
            throw new IOException("a field of " + length + " bytes is damaged, or needs a larger heap");
        }
        return length;
    }

    private void need(int bytes) throws IOException {
        if (limit - position < bytes && !fill(bytes)) {
            throw new EOFException("unexpected end of data in a record");
        }
    }

    /** Has at least {@code bytes} in the buffer; false when the stream ends before. */
    private boolean fill(int bytes) throws IOException {
        if (limit - position >= bytes) {
            return true;
        }
        checksum();
        int left = limit - position;
        // A damaged length must not cost memory that the file could not fill: the buffer grows as bytes come.
        System.arraycopy(buffer, position, buffer, 0, left);
        position = 0;
        summed = 0;
        limit = left;
        while (limit < bytes) {
            if (limit == buffer.length) {
                buffer = Arrays.copyOf(buffer, (int) Math.min(2L * buffer.length, FIELD_BYTES_MAX));
            }
            int read = in.read(buffer, limit, buffer.length - limit);
            if (read < 0) {
                return false;
            }
            limit += read;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
