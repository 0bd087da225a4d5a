package org.lockstep.compat.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Temporary directories for tests whose result does not depend on the speed of a disk. */
final class ScratchDirectory {
    private static final Path MEMORY = Path.of("/dev/shm");
    /** Enough for several tests at once. A container has only 64 MB by default. */
    private static final long MEMORY_BYTES_MIN = 2L << 30;

    private ScratchDirectory() {}

    /** Creates one in memory if there is enough free space, and otherwise on disk. The caller deletes it. */
    static Path create(String prefix) throws IOException {
        boolean fits = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MEMORY_BYTES_MIN;
        return fits ? Files.createTempDirectory(MEMORY, prefix) : Files.createTempDirectory(prefix);
    }
}
