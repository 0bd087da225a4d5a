package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a file disk space without writing to it. */
@NullMarked
public final class Fallocate {
    private static final Logger LOG = LoggerFactory.getLogger(Fallocate.class);
    /** Others may report success and reserve nothing, as ZFS does. */
    private static final Set<String> RESERVING_FILE_SYSTEMS = Set.of("ext4", "xfs");

    private Fallocate() {}

    /** Allocates a range of an existing file, and extends it if needed. Returns whether that worked. */
    static boolean reserve(Path file, long offset, long bytes) {
        try {
            if (!RESERVING_FILE_SYSTEMS.contains(Files.getFileStore(file).type())) {
                return false;
            }
            int descriptor = LibC.open(file, LibC.O_WRONLY);
            try {
                LibC.fallocate(descriptor, offset, bytes);
                return true;
            } finally {
                LibC.close(descriptor);
            }
        } catch (IOException e) {
            LOG.debug("Cannot use fallocate for {}", file, e);
            return false;
        }
    }
}
