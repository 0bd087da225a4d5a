package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Temporary directories for simulations, whose results do not depend on the speed of a disk. */
public final class ScratchDirectory {
    private static final Path MEMORY = Path.of("/dev/shm");
    /** Enough for several seeds at once. A container has only 64 MB by default. */
    private static final long MEMORY_BYTES_MIN = 2L << 30;

    private ScratchDirectory() {}

    /** Creates one in memory if there is enough free space, and otherwise on disk. The caller deletes it. */
    public static Path create(String prefix) throws IOException {
        boolean fits = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MEMORY_BYTES_MIN;
        return fits ? Files.createTempDirectory(MEMORY, prefix) : Files.createTempDirectory(prefix);
    }
}
