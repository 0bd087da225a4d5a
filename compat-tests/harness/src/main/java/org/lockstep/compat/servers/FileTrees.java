package org.lockstep.compat.servers;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryReplacement;

/** Cleans up after servers. */
@NullMarked
public final class FileTrees {
    private FileTrees() {}

    /** Deletes a directory and everything in it, if it exists. */
    public static void delete(Path root) throws IOException {
        DirectoryReplacement.deleteTree(root);
    }
}
