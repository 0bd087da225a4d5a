package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.SharedSettings;

/**
 * The files that raise a data directory's format: {@code lockstep-4} for feature level 2, {@code lockstep-5} for
 * level 3, and so on.
 *
 * <p>The other files stay in {@code lockstep-3}, so the format can be raised while the server runs. Older releases
 * refuse any entry named after a newer format, and change nothing. They would treat a higher number in {@code FORMAT}
 * as damage.
 */
@NullMarked
public final class FeatureLevelMark {
    /** The level that a directory needs before it gets tables, which releases up to 0.3 cannot read. */
    public static final int TABLES = 3;

    /** A directory without a mark has this level. */
    private static final int UNMARKED = 1;

    private static final int NEWEST_LEVEL = SharedSettings.LEVEL_MAX;
    static final int NEWEST_FORMAT = formatOf(NEWEST_LEVEL);

    private FeatureLevelMark() {}

    private static int formatOf(int level) {
        return level + 2;
    }

    private static Path markOf(Path dataDir, int level) {
        return dataDir.resolve("lockstep-" + formatOf(level));
    }

    /** Whether {@code entry} of a data directory is such a mark. */
    public static boolean is(Path entry) {
        for (int level = UNMARKED + 1; level <= NEWEST_LEVEL; level++) {
            if (entry.equals(markOf(entry.resolveSibling(""), level))) {
                return Files.isRegularFile(entry);
            }
        }
        return false;
    }

    /** The highest level that {@code dataDir} is marked with. */
    public static int read(Path dataDir) {
        int level = NEWEST_LEVEL;
        while (level > UNMARKED && !Files.isRegularFile(markOf(dataDir, level))) {
            level--;
        }
        return level;
    }

    /** Marks {@code dataDir} durably, unless it has this level or a higher one already. */
    public static void write(Path dataDir, int level) throws IOException {
        int marked = read(dataDir);
        if (level <= marked) {
            return;
        }
        try {
            DurableFiles.write(
                    markOf(dataDir, level),
                    "The data in " + DirectoryFormat.NAME + " has format " + formatOf(level) + " (feature level "
                            + level + "). This file keeps older releases from opening it. Do not remove it.\n");
        } catch (NoSpaceException e) {
            if (marked == UNMARKED) {
                throw e;
            }
            // Only the name counts, and a link takes no inode. All servers raise their level at the same moment.
            GuardedFiles.createLink(markOf(dataDir, level), markOf(dataDir, marked));
            DurableFiles.syncDirectory(dataDir);
        }
    }

    /** Removes the marks of data that is gone. */
    public static void remove(Path dataDir) throws IOException {
        for (int level = UNMARKED + 1; level <= NEWEST_LEVEL; level++) {
            if (Files.isRegularFile(markOf(dataDir, level))) {
                Files.delete(markOf(dataDir, level));
            }
        }
    }
}
