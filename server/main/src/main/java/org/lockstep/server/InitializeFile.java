package org.lockstep.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with which an operator lets an empty server start a new tree once, despite {@code db.autocreate=false}. */
@NullMarked
final class InitializeFile {
    private static final Logger LOG = LoggerFactory.getLogger(InitializeFile.class);

    private final Path path;
    private volatile boolean exists;

    InitializeFile(Path dataDir) {
        path = dataDir.resolve("initialize");
        exists = Files.exists(path);
    }

    /** Whether it was there at the start, and has not been used since. */
    boolean exists() {
        return exists;
    }

    void delete() {
        if (!exists) {
            return;
        }
        exists = false;
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("Cannot delete {} ({}). Delete it, or db.autocreate=false has no effect", path, e.toString());
        }
    }
}
