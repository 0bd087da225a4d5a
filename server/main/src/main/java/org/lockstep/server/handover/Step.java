package org.lockstep.server.handover;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a handover, at which tests pause a process. If {@code -Dlockstep.handover.pauses} names a directory with
 * a file named after the step, the process creates {@code STEP.reached} there, and waits until the first file is gone.
 */
@NullMarked
public enum Step {
    /** The new process is ready, and has not asked for anything yet. */
    CHECKED,
    /** The old process has agreed to stop. */
    ACCEPTED,
    /** The old process has left the view and sent its listeners. It still reads requests. */
    LISTENERS_SENT,
    /** The old process has sent its connections, and still holds the data directory. */
    CONNECTIONS_SENT,
    /** The new process may open the data directory. */
    RELEASED,
    /** The new process has opened the data directory, and has not resumed any session. */
    OPENED;

    private static final @Nullable String PAUSES = System.getProperty("lockstep.handover.pauses");
    private static final long CHECK_NANOS = 5_000_000;

    public void reached() {
        if (PAUSES == null || !Files.exists(Path.of(PAUSES, name()))) {
            return;
        }
        try {
            Files.writeString(Path.of(PAUSES, name() + ".reached"), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        while (Files.exists(Path.of(PAUSES, name()))) {
            LockSupport.parkNanos(CHECK_NANOS);
        }
    }
}
