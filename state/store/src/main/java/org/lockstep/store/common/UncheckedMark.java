package org.lockstep.store.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.lockstep.files.DataFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts, by the length of a file, the processes in a row that have died with a state whose pages were not checked yet. A damaged
 * page can take LMDB, and the process with it, down before the check comes to it; that must not go on for ever. Never flushed:
 * what a power loss forgets of it costs one more attempt.
 */
public final class UncheckedMark {
    private static final Logger LOG = LoggerFactory.getLogger(UncheckedMark.class);
    /** One death may have any reason, and the start behind it is to be quick. */
    private static final int DEATHS_MAX = 2;

    private final Path file;

    public UncheckedMark(DataFiles directory) {
        file = directory.path().resolve("state.unchecked");
    }

    /** Whether the state is to be checked before it is used. */
    public boolean isSuspect() {
        return file.toFile().length() >= DEATHS_MAX;
    }

    /** This process counts as dead until {@link #clear}. */
    public void add() {
        add(1);
    }

    /** Damage was found: the next start is not to serve from that file first. */
    public void suspect() {
        if (!isSuspect()) {
            add(DEATHS_MAX);
        }
    }

    private void add(int deaths) {
        try {
            Files.write(file, new byte[deaths], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
    }

    public void clear() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}: {}", file, e.toString());
        }
    }
}
