package org.lockstep.store.table;

import org.jspecify.annotations.NullMarked;

/** The bytes of a stored file from {@code start} up to, but without, {@code end}. */
@NullMarked
public record FileRange(StoredFile file, Mapping mapping, long start, long end) {
    private static final int READ_BYTES = 64 << 10;

    /**
     * Reads these bytes into the page cache.
     *
     * @param alignment the range is widened to multiples of this
     * @throws org.lockstep.files.DataDirectoryException if that fails
     */
    public void fetch(int alignment) {
        long from = start / alignment * alignment;
        long to = Math.min(file.bytes(), (end + alignment - 1) / alignment * alignment);
        byte[] discarded = new byte[(int) Math.min(to - from, READ_BYTES)];
        try (FileInput input = new FileInput(file)) {
            for (long at = from; at < to; at += discarded.length) {
                int length = (int) Math.min(to - at, discarded.length);
                input.read(at, discarded, length);
                if (!mapping.isInMemory(at, at + length)) {
                    // ZFS has read them into a cache of its own, so this page fault does not wait for the disk.
                    mapping.read(at, discarded, length);
                }
            }
        }
    }
}
