package org.lockstep.store.table;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;
import org.lockstep.files.MetaPages;

/**
 * An immutable file of entries in key order: {@link Block blocks}, followed by a {@link TableIndex}. The manifest has
 * the index's checksum and the index has the blocks', so no byte is used unchecked. Thread-safe, except that no read
 * may overlap with {@link #close}.
 */
@NullMarked
public final class Table implements StoredFile {
    public static final int MAX_KEY_BYTES = 512;

    private static final int VERIFIED_BYTES = 1 << 20;

    private final Path path;
    private final Id id;
    private final Mapping mapping;
    private final TableIndex index;
    private final BlockSizes blockSizes;

    /** What the manifest says about a table. No two tables of a state have the same number. */
    public record Id(long number, long bytes, int indexBytes, int indexChecksum) {}

    /** @throws DataDirectoryException if the file is missing, or its size or index is wrong */
    public Table(Path path, Id id) {
        this(path, id, new Mapping(path, id.bytes()));
    }

    Table(Path path, Id id, Mapping mapping) {
        this.path = path;
        this.id = id;
        this.mapping = mapping;
        try {
            index = TableIndex.decode(readIndex());
        } catch (RuntimeException e) {
            mapping.close();
            throw e;
        }
        blockSizes = BlockSizes.of(index);
    }

    private byte[] readIndex() {
        byte[] bytes = new byte[id.indexBytes()];
        FileInput.read(this, id.bytes() - bytes.length, bytes, bytes.length, null);
        if (Checksums.of(bytes) != id.indexChecksum()
                && !Parity.reread(this, id.bytes() - bytes.length, bytes, id.indexChecksum())) {
            throw MetaPages.damaged(path, "the checksum of its index is wrong");
        }
        return bytes;
    }

    /** Copies one block, which must then be {@linkplain #verifyBlock verified}. */
    void readBlock(int block, byte[] into) {
        if (!mapping.read(index.blockStart(block), into, index.blockBytes(block))) {
            FileInput.read(this, index.blockStart(block), into, index.blockBytes(block), null);
        }
    }

    /** The blocks from {@code first} to {@code last}, or null if they are all in the page cache. */
    @Nullable
    FileRange missingBlocks(int first, int last) {
        long start = index.blockStart(first);
        long end = index.blockEnds()[last];
        return mapping.isInMemory(start, end) ? null : new FileRange(this, mapping, start, end);
    }

    /**
     * The blocks that a scan of these keys reads, or null if they are all in the page cache.
     *
     * @param maxBlocks later blocks are ignored
     */
    public @Nullable FileRange missingBlocks(byte[] from, byte[] end, int maxBlocks) {
        if (index.endsBefore(from, from.length)) {
            return null;
        }
        int first = Math.max(0, index.blockOf(from, from.length));
        int last = Math.max(first, index.blockOf(end, end.length));
        if (last + 1 < index.blockCount()) {
            last++; // a scan reads on until it finds a later key
        }
        if (last - first >= Block.MAPPED_BLOCKS) {
            long readAheadEnd = index.blockEnds()[last] + Block.READ_AHEAD_BYTES;
            while (last + 1 < index.blockCount() && index.blockEnds()[last + 1] <= readAheadEnd) {
                last++;
            }
        }
        return missingBlocks(first, Math.min(last, first + maxBlocks));
    }

    @Override
    public boolean readMapped(long offset, byte[] into, int length) {
        return mapping.read(offset, into, length);
    }

    @Override
    public boolean isInMemory() {
        return mapping.isInMemory(0, id.bytes() - id.indexBytes());
    }

    /**
     * Only copies are verified: the file could change afterwards, and a failed read in a checksum would crash the JVM.
     */
    void verifyBlock(int block, byte[] copy, int offset) {
        if (Checksums.of(copy, offset, index.blockBytes(block)) == index.checksums()[block]) {
            return;
        }
        byte[] repaired = new byte[index.blockBytes(block)];
        if (!Parity.reread(this, index.blockStart(block), repaired, index.checksums()[block])) {
            throw MetaPages.damaged(path, "the checksum of the block at byte " + index.blockStart(block) + " is wrong");
        }
        System.arraycopy(repaired, 0, copy, offset, repaired.length);
    }

    @Override
    public long verify(long offset, CRC32C sum, Pacing pacing) {
        int next = offset == 0 ? 0 : Arrays.binarySearch(index.blockEnds(), offset) + 1;
        Block block = new Block(pacing);
        for (; next < index.blockCount(); next++) {
            if (index.blockStart(next) - offset >= VERIFIED_BYTES) {
                return index.blockStart(next);
            }
            block.loadInSequence(this, next);
        }
        readIndex();
        if (Files.exists(path)) {
            FileInput.requireSize(path, id.bytes());
        }
        return id.bytes();
    }

    /** False if the table has no key, or no group of keys, with this {@link KeyFilter#hash hash}. */
    public boolean mayContain(long hash) {
        return KeyFilter.mayContain(index.filter(), hash);
    }

    /**
     * For a state that does not fit in the page cache, where reading ahead only evicts other pages. Only one thread.
     */
    public void disableReadAhead() {
        mapping.disableReadAhead();
    }

    TableIndex index() {
        return index;
    }

    BlockSizes blockSizes() {
        return blockSizes;
    }

    public Id id() {
        return id;
    }

    /** Deletion marks included. */
    public long entries() {
        return index.entries();
    }

    public long filterKeys() {
        return index.filterKeys();
    }

    public long filterBytes() {
        return (long) index.filter().length * Long.BYTES;
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public long bytes() {
        return id.bytes();
    }

    @Override
    public int checksum() {
        return id.indexChecksum();
    }

    @Override
    public void close() {
        mapping.close();
    }
}
