package org.lockstep.files;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.OptionalFacility;

/** Measures free disk space. It avoids {@link Files#getFileStore}, which needs /proc/mounts. */
@NullMarked
public final class FreeBytes {
    /** More than any disk has, and small enough to calculate with. */
    private static final long UNKNOWN = 1L << 60;

    private FreeBytes() {}

    /** The usable bytes where {@code path} is or would be created. A disk that cannot be measured never seems full. */
    public static long at(Path path) {
        long bytes = path.toFile().getUsableSpace();
        if (bytes > 0) {
            return bytes;
        }
        File existing = nearestExisting(path).toFile();
        if (existing.getTotalSpace() > 0) {
            return existing.getUsableSpace();
        }
        OptionalFacility.STATFS.reportFailure("no size is reported for " + existing);
        return UNKNOWN;
    }

    /** The size of the file system of {@code directory}. One that cannot be measured never seems small. */
    static long totalAt(Path directory) {
        long bytes = directory.toFile().getTotalSpace();
        return bytes > 0 ? bytes : UNKNOWN;
    }

    /** The path itself, or else its closest ancestor that exists. */
    public static Path nearestExisting(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }
}
