package org.lockstep.store.table;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.MetaPages;
import org.lockstep.store.common.LargeValue;

/**
 * An immutable file of large znode data, which merges therefore need not copy. Thread-safe, except that no read may
 * overlap with {@link #close}.
 *
 * <p>An entry has the length of the znode's key (2 bytes), that of the data (4), the key and the data. The znode's
 * record has a {@link LargeValue}, whose id is the file's number followed by {@value #OFFSET_BITS} bits with the offset
 * of the data.
 */
@NullMarked
public final class ValueFile implements StoredFile {
    static final int OFFSET_BITS = 28;
    static final int HEADER_BYTES = Short.BYTES + Integer.BYTES;

    private static final int VERIFIED_BYTES = 256 << 10;

    private final Path path;
    private final long number;
    private final long bytes;
    private final int checksum;

    /** At least the total length of the values. Exact once {@link #entries} has been called. */
    private volatile long dataBytes;

    /** Null until a file that a manifest lists is first needed. */
    private @Nullable Mapping mapping;

    /** An entry, which is in use if the record of {@code key} refers to {@code id}. */
    public record Entry(byte[] key, long id) {}

    /** @param checksum CRC32C of the whole file */
    public ValueFile(Path path, long number, long bytes, int checksum) {
        this(path, number, bytes, checksum, null);
    }

    ValueFile(Path path, long number, long bytes, int checksum, @Nullable Mapping mapping) {
        this.mapping = mapping;
        this.path = path;
        this.number = number;
        this.bytes = bytes;
        this.checksum = checksum;
        this.dataBytes = bytes;
    }

    @Override
    public Path path() {
        return path;
    }

    public long number() {
        return number;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    /** The total length of the values, which may include their headers until {@link #entries} has been called. */
    public long dataBytes() {
        return dataBytes;
    }

    @Override
    public int checksum() {
        return checksum;
    }

    /** The number of the file that holds {@code value}. */
    public static long numberOf(LargeValue value) {
        return value.id() >>> OFFSET_BITS;
    }

    static long idOf(long number, long offset) {
        return number << OFFSET_BITS | offset;
    }

    /** Checks the file's size, and maps it, so that it stays readable if another program deletes it. */
    public void open() {
        mapping();
    }

    @Override
    public boolean readMapped(long offset, byte[] into, int length) {
        return mapping().read(offset, into, length);
    }

    /** @param pacing null for a read that a client waits for */
    public byte[] read(LargeValue value, @Nullable Pacing pacing) {
        long offset = offsetOf(value);
        byte[] data = new byte[value.length()];
        if (pacing != null || !mapping().read(offset, data, data.length)) {
            FileInput.read(this, offset, data, data.length, pacing);
        }
        if (!LargeValue.of(value.id(), data).equals(value)) {
            Parity.repair(this);
            FileInput.read(this, offset, data, data.length, pacing);
            if (!LargeValue.of(value.id(), data).equals(value)) {
                throw MetaPages.damaged(path, "the checksum of the value at byte " + offset + " is wrong");
            }
        }
        return data;
    }

    /** Where the value is, or null if it is in the page cache. */
    public @Nullable FileRange missing(LargeValue value) {
        long start = offsetOf(value);
        long end = start + value.length();
        return mapping().isInMemory(start, end) ? null : new FileRange(this, mapping(), start, end);
    }

    @Override
    public boolean isInMemory() {
        return mapping().isInMemory(0, bytes);
    }

    private static long offsetOf(LargeValue value) {
        return value.id() & ((1L << OFFSET_BITS) - 1);
    }

    private synchronized Mapping mapping() {
        if (mapping == null) {
            mapping = new Mapping(path, bytes);
        }
        return mapping;
    }

    public List<Entry> entries() {
        Parity.repair(this); // the headers have no checksums of their own
        List<Entry> entries = new ArrayList<>();
        byte[] head = new byte[HEADER_BYTES + Table.MAX_KEY_BYTES];
        try (FileInput input = new FileInput(this)) {
            long offset = 0;
            long total = 0;
            while (offset < bytes) {
                input.read(offset, head, (int) Math.min(head.length, bytes - offset));
                int keyLength = ByteBuffer.wrap(head).getShort(0);
                int length = ByteBuffer.wrap(head).getInt(Short.BYTES);
                if (keyLength < 2 || keyLength > Table.MAX_KEY_BYTES || length < 0) {
                    throw MetaPages.damaged(path, "the entry at byte " + offset + " is invalid");
                }
                offset += HEADER_BYTES + keyLength;
                byte[] key = Arrays.copyOfRange(head, HEADER_BYTES, HEADER_BYTES + keyLength);
                entries.add(new Entry(key, idOf(number, offset)));
                offset += length;
                total += length;
            }
            dataBytes = total;
        }
        return entries;
    }

    @Override
    public long verify(long offset, CRC32C sum, Pacing pacing) {
        byte[] part = new byte[(int) Math.min(VERIFIED_BYTES, bytes - offset)];
        FileInput.read(this, offset, part, part.length, pacing);
        sum.update(part);
        if (offset + part.length == bytes && (int) sum.getValue() != checksum && !Parity.repair(this)) {
            throw MetaPages.damaged(path, "its checksum is wrong");
        }
        return offset + part.length;
    }

    @Override
    public synchronized void close() {
        if (mapping != null) {
            mapping.close();
        }
    }
}
