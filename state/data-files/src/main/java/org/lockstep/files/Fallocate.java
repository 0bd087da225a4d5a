package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a file disk space without writing to it. */
@NullMarked
public final class Fallocate {
    private static final Logger LOG = LoggerFactory.getLogger(Fallocate.class);
    /** Others may report success and reserve nothing, as ZFS does. */
    private static final Set<String> RESERVING_FILE_SYSTEMS = Set.of("ext4", "xfs");

    private static final int O_WRONLY = 1;

    /** The C library's calls. Public because JNR implements it. */
    public interface Library {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        int close(int descriptor);
    }

    private static final class Loaded {
        static final Library LIBC = LibraryLoader.create(Library.class).load("c");
    }

    private Fallocate() {}

    /** Allocates a range of an existing file, and extends it if needed. Returns whether that worked. */
    static boolean reserve(Path file, long offset, long bytes) {
        try {
            if (!RESERVING_FILE_SYSTEMS.contains(Files.getFileStore(file).type())) {
                return false;
            }
            int descriptor = Loaded.LIBC.open(file.toString(), O_WRONLY);
            if (descriptor < 0) {
                return false;
            }
            try {
                return Loaded.LIBC.fallocate(descriptor, 0, offset, bytes) == 0;
            } finally {
                Loaded.LIBC.close(descriptor);
            }
        } catch (IOException | LinkageError e) {
            LOG.debug("Cannot use fallocate for {}", file, e);
            return false;
        }
    }
}
