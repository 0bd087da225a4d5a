package org.lockstep.log.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * The file that raises a data directory to format 4, which holds records of feature level 2.
 *
 * <p>The other files stay in {@code lockstep-3}, so the format can be raised while the server runs. Older releases
 * refuse any entry named after a newer format, and change nothing. They would treat a higher number in {@code FORMAT}
 * as damage.
 */
@NullMarked
public final class FeatureLevelMark {
    static final int FORMAT = 4;
    static final String NAME = "lockstep-" + FORMAT;

    private FeatureLevelMark() {}

    /** Whether {@code entry} of a data directory is this mark. */
    static boolean is(Path entry) {
        return entry.getFileName().toString().equals(NAME) && Files.isRegularFile(entry);
    }

    /** Marks {@code dataDir} durably, unless it is marked already. */
    public static void write(Path dataDir) throws IOException {
        if (!is(dataDir.resolve(NAME))) {
            DurableFiles.write(
                    dataDir.resolve(NAME),
                    "The data in " + DirectoryFormat.NAME + " has format " + FORMAT
                            + " (feature level 2). This file keeps"
                            + " older releases from opening it. Do not remove it.\n");
        }
    }

    /** Removes the mark of data that is gone. */
    public static void remove(Path dataDir) throws IOException {
        if (is(dataDir.resolve(NAME))) {
            Files.delete(dataDir.resolve(NAME));
        }
    }
}
