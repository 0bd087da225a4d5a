package org.lockstep.directory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a server from starting after a restore has left it with both its own data and a copy. */
@NullMarked
final class MixedData {
    private static final Logger LOG = LoggerFactory.getLogger(MixedData.class);
    static final String MARK = "PARTLY-REPLACED";

    private MixedData() {}

    /** Sets or removes the mark. It is the only file that a server writes once it has found other data. */
    static void mark(Path directory, boolean isMixed) {
        Path mark = directory.resolve(MARK);
        try {
            if (isMixed && Files.notExists(mark)) {
                OwnerOnly.ensureFile(mark);
                DurableFiles.syncDirectory(directory);
            } else if (!isMixed) {
                Files.deleteIfExists(mark);
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}: {}", mark, e.toString());
        }
    }

    /** @throws DataDirectoryException if {@code directory} is marked */
    static void refuse(Path directory) {
        copiesIn(directory)
                .forEach(copy -> LOG.warn(
                        "{} is a data directory inside this server's own, and is not used. To start from it, stop the server and"
                                + " put it in place of {} (docs/reference/disks.md#replaced-data)",
                        copy,
                        directory));
        if (Files.exists(directory.resolve(MARK))) {
            throw new DataDirectoryException(
                    Kind.UNUSABLE,
                    "the data of this server was replaced only in part, or overwritten without an orderly stop: "
                            + directory
                            + " still has files that it was writing; nothing was changed. With the server stopped, move"
                            + " that directory away and put the copy in its place. To start from its files as they are,"
                            + " delete " + MARK + " there instead (docs/reference/disks.md#replaced-data)");
        }
    }

    /** The data directories inside {@code directory}. That is where cp and mv put a copy if their target exists. */
    static Set<File> copiesIn(Path directory) {
        File[] nested = directory.toFile().listFiles(entry -> new File(entry, "FORMAT").isFile());
        return nested == null ? Set.of() : Set.of(nested);
    }
}
