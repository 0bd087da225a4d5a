package org.lockstep.files;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Creates a file of the state even if another program deletes its draft or its directory meanwhile. */
@NullMarked
public final class FileCreation {
    private static final int MAX_ATTEMPTS = 3;

    /** Creates the file, and can be repeated. */
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private FileCreation() {}

    /** A failure would stop the server, whose process may have the only copy of the other deleted files. */
    public static <T> T retry(Path file, Attempt<T> attempt) throws IOException {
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
