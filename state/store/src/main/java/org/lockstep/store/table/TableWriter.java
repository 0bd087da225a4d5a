package org.lockstep.store.table;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;

/** Writes a new {@link Table}. Keys must come in ascending order. Closing it unfinished deletes the file. */
@NullMarked
public final class TableWriter implements AutoCloseable {
    private static final int MAX_HEADER_BYTES = 15;

    private final Path path;
    private final long number;
    private final Layout layout;
    private final Pacing pacing;
    private final long[] filter;
    private final LongStream.Builder blockEnds = LongStream.builder();
    private final IntStream.Builder checksums = IntStream.builder();
    private final IntStream.Builder separatorEnds = IntStream.builder();
    private final ByteArrayOutputStream separators = new ByteArrayOutputStream();
    private final byte[] lastKey = new byte[Table.MAX_KEY_BYTES];

    private @Nullable FileOutput out;
    private int lastKeyLength;
    private byte[] block;
    private int blockLength;
    private long fullBlockBytes;
    private long entries;
    private long filterKeys;

    /**
     * The shape of a table.
     *
     * @param blockBytes the least size of a full block
     * @param bytesPerIndexByte makes blocks larger if their index would otherwise take too much heap
     * @param filterKeys at most how many keys and groups it will have; 0 for a table without a filter
     */
    public record Layout(int blockBytes, int bytesPerIndexByte, long filterKeys) {}

    public TableWriter(Path path, long number, Layout layout, Pacing pacing) {
        this.path = path;
        this.number = number;
        this.layout = layout;
        this.pacing = pacing;
        this.filter = KeyFilter.create(layout.filterKeys());
        this.block = new byte[2 * layout.blockBytes()];
    }

    public void add(byte[] key, ByteBuffer value) throws IOException {
        add(key, key.length, value.array(), value.arrayOffset() + value.position(), value.remaining());
    }

    public void addDeletion(byte[] key) throws IOException {
        add(key, key.length, key, 0, Block.DELETED);
    }

    /** Copies the current entry of {@code source}. */
    public void add(Block source) throws IOException {
        add(source.key, source.keyLength, source.data, source.valueOffset, source.valueLength);
    }

    private void add(byte[] key, int keyLength, byte[] value, int offset, int length) throws IOException {
        int common = Arrays.mismatch(lastKey, 0, lastKeyLength, key, 0, keyLength);
        if (common < 0
                || common == keyLength
                || common < lastKeyLength && Byte.compareUnsigned(key[common], lastKey[common]) < 0) {
            throw new IllegalArgumentException("the keys of a table must be in ascending order");
        }
        addToFilter(key, keyLength, common);
        int shared = common;
        if (blockLength == 0) {
            beginBlock(key, entries == 0 ? keyLength : common + 1);
            shared = 0;
        }
        int valueBytes = Math.max(0, length);
        int needed = blockLength + MAX_HEADER_BYTES + keyLength + valueBytes;
        if (block.length < needed) {
            block = Arrays.copyOf(block, needed + needed / 4);
        }
        writeVarint(shared);
        writeVarint(keyLength - shared);
        writeVarint(length + 1);
        write(key, shared, keyLength - shared);
        write(value, offset, valueBytes);
        System.arraycopy(key, common, lastKey, common, keyLength - common);
        lastKeyLength = keyLength;
        entries++;
        if (blockLength >= fullBlockBytes) {
            endBlock();
        }
    }

    private void addToFilter(byte[] key, int keyLength, int common) {
        if (filter.length == 0) {
            return;
        }
        KeyFilter.add(filter, KeyFilter.hash(key, keyLength));
        filterKeys++;
        if (common < KeyFilter.GROUP_BYTES && keyLength >= KeyFilter.GROUP_BYTES) {
            KeyFilter.add(filter, KeyFilter.hash(key, KeyFilter.GROUP_BYTES));
            filterKeys++;
        }
    }

    private void beginBlock(byte[] key, int separatorLength) {
        separators.write(key, 0, separatorLength);
        separatorEnds.add(separators.size());
        long indexBytes = TableIndex.BYTES_PER_BLOCK + SortedKeys.HEAD_BYTES + separatorLength;
        fullBlockBytes = Math.max(layout.blockBytes(), indexBytes * layout.bytesPerIndexByte());
    }

    private void writeVarint(int value) {
        int rest = value;
        while (rest >= 0x80) {
            block[blockLength++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        block[blockLength++] = (byte) rest;
    }

    private void write(byte[] bytes, int offset, int length) {
        System.arraycopy(bytes, offset, block, blockLength, length);
        blockLength += length;
    }

    private void endBlock() throws IOException {
        if (out == null) {
            out = new FileOutput(path, pacing);
        }
        out.write(block, 0, blockLength);
        blockEnds.add(out.size());
        checksums.add(Checksums.of(block, 0, blockLength));
        blockLength = 0;
    }

    /** The size so far, without the index. */
    public long bytes() {
        return (out == null ? 0 : out.size()) + blockLength;
    }

    /** Completes and fsyncs the file, and opens it. Without any entry there is no file, and the result is null. */
    public @Nullable Table finish() throws IOException {
        if (blockLength > 0) {
            endBlock();
        }
        if (out == null) {
            return null;
        }
        byte[] index = new TableIndex(
                        entries,
                        filterKeys,
                        blockEnds.build().toArray(),
                        checksums.build().toArray(),
                        new SortedKeys(separatorEnds.build().toArray(), separators.toByteArray()),
                        Arrays.copyOf(lastKey, lastKeyLength),
                        filter)
                .encode();
        out.write(index, 0, index.length);
        Table.Id id = new Table.Id(number, out.size(), index.length, Checksums.of(index));
        Mapping mapping = out.finish(id.indexChecksum());
        return new Table(path, id, mapping);
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
        }
    }
}
