package org.lockstep.files;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Creates a file even if another program deletes its draft or its directory meanwhile. */
@NullMarked
public final class FileCreation {
    /** A job that deletes in a loop can win many times in a row on a slow disk. */
    private static final int MAX_ATTEMPTS = 1000;

    private FileCreation() {}

    /** A failure would stop the server, whose process may have the only copy of the other deleted files. */
    public static <T> T retry(Path file, GuardedFiles.Operation<T> attempt) throws IOException {
        for (int attempts = 1; ; attempts++) {
            try {
                return attempt.run();
            } catch (NoSuchFileException e) {
                if (attempts == MAX_ATTEMPTS) {
                    throw e;
                }
                Path dataDir = file.resolveSibling("").resolveSibling("");
                DirectoryLock.heldFilesIn(dataDir).restorer().recreateDirectories();
            }
        }
    }
}
