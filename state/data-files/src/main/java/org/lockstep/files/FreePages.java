package org.lockstep.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException.Kind;

/**
 * The pages of an LMDB file that one commit does not use. They still hold older copies of entries, with valid
 * checksums, so a read that arrives on one has followed a damaged page number. Immutable.
 */
@NullMarked
public final class FreePages {
    /** For a commit whose free pages are not known. */
    public static final FreePages UNKNOWN = new FreePages(-1, new BitSet());

    private final long commitId;
    private final BitSet pages;

    private FreePages(long commitId, BitSet pages) {
        this.commitId = commitId;
        this.pages = pages;
    }

    /** These pages if they belong to the given commit, or else {@link #UNKNOWN}. */
    public FreePages ofCommit(long id) {
        return id == commitId ? this : UNKNOWN;
    }

    boolean contains(long page) {
        return page >= 0 && page <= Integer.MAX_VALUE && pages.get((int) page);
    }

    /** Reads the free list after each commit, reusing its buffers. Not thread-safe. */
    public static final class Reader implements AutoCloseable {
        private final Path file;
        private final FilePages pages;

        /** @throws DataDirectoryException if the file cannot be opened */
        public Reader(Path file, int pageBytes) {
            this.file = file;
            try {
                pages = new FilePages(file, pageBytes);
            } catch (IOException e) {
                throw unreadable(e);
            }
        }

        /**
         * Reads the free pages of the last commit. Nobody may commit meanwhile.
         *
         * @throws DataDirectoryException if the list is damaged. It has a page twice after a commit that updated an
         *     older copy of a leaf.
         */
        public FreePages read() {
            MetaPages meta = MetaPages.read(file);
            try {
                pages.refresh();
                return new FreePages(meta.txnId, TreeCheck.freePages(file, meta, pages));
            } catch (IOException | UncheckedIOException e) {
                throw unreadable(e);
            }
        }

        private DataDirectoryException unreadable(Exception cause) {
            return new DataDirectoryException(Kind.UNUSABLE, "cannot read " + file + ": " + cause.getMessage(), cause);
        }

        @Override
        public void close() {
            try {
                pages.close();
            } catch (IOException e) {
                throw unreadable(e);
            }
        }
    }
}
