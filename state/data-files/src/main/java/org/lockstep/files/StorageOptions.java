package org.lockstep.files;

/**
 * Sizes of the log's files.
 *
 * @param logMapBytes address space for the log at first, doubled when it is outgrown; costs no memory
 * @param tailFileBytes when one of the tail's two files has so many bytes, slots go to the other as soon as it is free
 * @param logStepBytes how far the log's file is written with zeros ahead of use, eight times that at first; 0 turns that off
 * @param segmentBytes the size of the files that hold large slots under {@code durable}; 0 stores all slots in LMDB
 */
public record StorageOptions(long logMapBytes, int tailFileBytes, int logStepBytes, int segmentBytes) {
    private static final long GIB = 1L << 30;

    public static final StorageOptions DEFAULT = new StorageOptions(16 * GIB, 4 << 20, 2 << 20, 32 << 20);

    public StorageOptions(long logMapBytes, int tailFileBytes, int logStepBytes) {
        this(logMapBytes, tailFileBytes, logStepBytes, 0);
    }
}
