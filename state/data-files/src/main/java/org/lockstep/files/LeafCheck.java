package org.lockstep.files;

import com.kenai.jffi.PageManager;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the page on which a read has arrived, for damage that an entry's checksum cannot reveal: an older copy of a
 * leaf, or a leaf whose index hides entries.
 *
 * <p>In a read transaction, LMDB's keys and values point into its memory map. Rounding such an address down gives the
 * page, so the checks need no search and no system call. Pass only buffers of an open read transaction. Not
 * thread-safe.
 */
@NullMarked
public final class LeafCheck {
    private static final VarHandle ADDRESS = addressField();
    private static final int LOWER_OFFSET = 12;
    private static final int UPPER_OFFSET = 14;

    private final Path file;
    private final int pageBytes;
    /** False for a file from a machine with larger pages, which the map need not align. */
    private final boolean aligned;
    /** A window that is moved onto the page to check. */
    private final ByteBuffer page;
    /** One bit for each even offset of a page. */
    private final long[] offsetsSeen;

    private FreePages free = FreePages.UNKNOWN;

    public LeafCheck(LmdbEnv env) {
        file = env.file();
        pageBytes = env.pageBytes();
        aligned = pageBytes <= PageManager.getInstance().pageSize();
        page = ByteBuffer.allocateDirect(pageBytes).duplicate().order(ByteOrder.nativeOrder());
        offsetsSeen = new long[pageBytes / 2 / Long.SIZE];
    }

    /** LMDB's Java binding needs the same access to {@code java.nio}. */
    private static VarHandle addressField() {
        try {
            return MethodHandles.privateLookupIn(Buffer.class, MethodHandles.lookup())
                    .findVarHandle(Buffer.class, "address", long.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("add --add-opens java.base/java.nio=ALL-UNNAMED to the JVM's options", e);
        }
    }

    /** Sets the free pages of the commit that the following reads see. */
    public void setFreePages(FreePages pages) {
        free = pages;
    }

    /** Identifies the leaf that holds {@code key}, for {@link #requireDistinctEntries} and {@link #requireFull}. */
    public long leafOf(ByteBuffer key) {
        return addressOf(key) & -pageBytes;
    }

    /** Requires that the entry with this key is part of the commit, and not a leftover of an earlier one. */
    public void requireCurrentKey(ByteBuffer key) {
        if (aligned) {
            requireCurrentPage(leafOf(key));
            if ((addressOf(key) & pageBytes - 1) < unsignedShort(UPPER_OFFSET)) {
                throw damaged("lists an entry that was removed");
            }
        }
    }

    /** Whether a value is stored beside its key, and can stand in for it in {@link #requireCurrentKey}. */
    public boolean isInLeaf(ByteBuffer value) {
        return (addressOf(value) & pageBytes - 1) != MetaPages.PAGE_HEADER_BYTES;
    }

    /** As {@link #requireCurrentKey} for a value, which has pages of its own if it is large. */
    public void requireCurrentValue(ByteBuffer value) {
        if (aligned) {
            requireCurrentPage(addressOf(value) & -pageBytes);
        }
    }

    private void requireCurrentPage(long address) {
        moveTo(address);
        if (free.contains(page.getLong(0))) {
            throw damaged("is an outdated copy, but the tree still refers to it");
        }
    }

    /** Requires that the leaf's index lists no entry in the place of another. Reads only the index. */
    public void requireDistinctEntries(long leaf) {
        if (!aligned) {
            return;
        }
        moveTo(leaf);
        Arrays.fill(offsetsSeen, 0);
        int upper = unsignedShort(UPPER_OFFSET);
        int end = indexEnd();
        for (int at = MetaPages.PAGE_HEADER_BYTES; at < end; at += Short.BYTES) {
            int offset = unsignedShort(at);
            int word = offset / 2 / Long.SIZE;
            long bit = 1L << offset / 2;
            if (offset < upper || offset >= pageBytes || (offsetsSeen[word] & bit) != 0) {
                throw damaged("has an invalid index");
            }
            offsetsSeen[word] |= bit;
        }
    }

    /** Requires that the leaf's index lists all of its entries. Reads the header of each. */
    public void requireFull(long leaf) {
        if (aligned) {
            moveTo(leaf);
            int entries = (indexEnd() - MetaPages.PAGE_HEADER_BYTES) / Short.BYTES;
            TreeCheck.checkNodes(file, page.getLong(0), page, entries, unsignedShort(UPPER_OFFSET), true);
        }
    }

    private int indexEnd() {
        int lower = unsignedShort(LOWER_OFFSET);
        if (lower > unsignedShort(UPPER_OFFSET) || lower >= pageBytes) {
            throw damaged("has an invalid header");
        }
        return lower;
    }

    private void moveTo(long address) {
        ADDRESS.set(page, address);
    }

    private static long addressOf(Buffer buffer) {
        return (long) ADDRESS.get(buffer);
    }

    private int unsignedShort(int offset) {
        return Short.toUnsignedInt(page.getShort(offset));
    }

    private DataDirectoryException damaged(String what) {
        return MetaPages.damaged(file, "page " + page.getLong(0) + " " + what);
    }
}
