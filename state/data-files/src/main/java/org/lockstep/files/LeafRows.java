package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the rows of a damaged LMDB file page by page, without following its trees. Free pages add outdated rows and
 * damaged pages add garbage, so the caller needs checksums of its own.
 */
@NullMarked
public final class LeafRows implements AutoCloseable {
    private static final int MIN_PAGE_BYTES = 4096;
    private static final int MAX_PAGE_BYTES = 0x8000;
    private static final int MAX_VALUE_BYTES = 16 << 20;

    private final FilePages pages;
    private final int pageBytes;

    /** A key, and where its value is. */
    public record Row(byte[] key, long offset, int length) {}

    public LeafRows(Path file) throws IOException {
        pageBytes = pageBytesOf(file);
        pages = new FilePages(file, pageBytes);
    }

    /** One of the two header pages is enough. */
    private static int pageBytesOf(Path file) throws IOException {
        try (FilePages small = new FilePages(file, MIN_PAGE_BYTES)) {
            for (int bytes = MIN_PAGE_BYTES; bytes <= MAX_PAGE_BYTES; bytes *= 2) {
                if (isHeader(small.page(0, 0), bytes) || isHeader(small.page(0, bytes / MIN_PAGE_BYTES), bytes)) {
                    return bytes;
                }
            }
        }
        throw MetaPages.damaged(file, "both of its header pages are invalid");
    }

    private static boolean isHeader(ByteBuffer page, int pageBytes) {
        return page.limit() == MIN_PAGE_BYTES && page.getInt(16) == MetaPages.MAGIC && page.getInt(40) == pageBytes;
    }

    public void forEach(Consumer<Row> visitor) {
        for (long number = MetaPages.COUNT; pages.has(number); number++) {
            ByteBuffer page = pages.page(0, number);
            int end = page.getShort(10) == TreeCheck.FLAG_LEAF ? Math.min(page.getChar(12), pageBytes) : 0;
            for (int pointer = MetaPages.PAGE_HEADER_BYTES; pointer < end; pointer += Short.BYTES) {
                visit(number, page, page.getChar(pointer), visitor);
            }
        }
    }

    private void visit(long number, ByteBuffer page, int node, Consumer<Row> visitor) {
        int keyAt = node + TreeCheck.NODE_HEADER_BYTES;
        if (keyAt > pageBytes) {
            return;
        }
        byte[] key = new byte[page.getChar(node + 6)];
        int valueAt = keyAt + key.length;
        int length = page.getInt(node);
        boolean isBig = page.getShort(node + 4) == TreeCheck.NODE_BIG;
        if (length >= 0 && length <= MAX_VALUE_BYTES && valueAt + (isBig ? Long.BYTES : length) <= pageBytes) {
            page.get(keyAt, key);
            long first = isBig ? page.getLong(valueAt) : number;
            if (first > 0 && pages.has(first)) {
                long offset = first * pageBytes + (isBig ? MetaPages.PAGE_HEADER_BYTES : valueAt);
                visitor.accept(new Row(key, offset, length));
            }
        }
    }

    public byte[] valueOf(Row row) {
        byte[] value = new byte[row.length()];
        pages.copy(row.offset(), value, value.length);
        return value;
    }

    @Override
    public void close() throws IOException {
        pages.close();
    }
}
