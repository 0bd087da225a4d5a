package org.lockstep.store.table;

import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** A file that the manifest lists. */
@NullMarked
public interface StoredFile extends AutoCloseable {
    Path path();

    long bytes();

    /** The checksum in the manifest. It covers every byte, directly or through an index. */
    int checksum();

    /** Copies from the memory map, which outlives the file's name. Returns false if those bytes are not mapped. */
    boolean readMapped(long offset, byte[] into, int length);

    /** Whether all that clients can read of the file is in the page cache. It takes up to 10 µs per MiB. */
    boolean isInMemory();

    /**
     * Checks the next part of the file against its checksums. Calls from offset 0 to the end cover every byte.
     *
     * @param sum carries a checksum from one call to the next
     * @return the offset to go on from; {@link #bytes} at the end
     * @throws DataDirectoryException if the file is damaged
     */
    long verify(long offset, CRC32C sum, Pacing pacing);

    @Override
    void close();
}
