package org.lockstep.zkfiles.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.FreeBytes;

/** Checks for space in advance, because LMDB crashes the JVM if the disk is full when it creates its lock file. */
@NullMarked
final class SpaceCheck {
    private static final long MEGABYTE = 1_000_000;

    /** Enough for the files of a blank data directory. */
    private static final long MARGIN_BYTES = 24 * MEGABYTE;

    private SpaceCheck() {}

    /** Throws unless {@code directory} has space for a new data directory with {@code dataBytes} in it. */
    static void require(Path directory, long dataBytes) throws IOException {
        long free = FreeBytes.at(directory);
        long needed = dataBytes + MARGIN_BYTES;
        if (free < needed) {
            throw new RecoveryException(
                    "no space left for a copy of the data: file system " + Files.getFileStore(directory) + " has "
                            + free / MEGABYTE + " MB free, and " + (needed / MEGABYTE + 1)
                            + " MB are needed; free up space there and run this command again");
        }
    }
}
