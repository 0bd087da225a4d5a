package org.lockstep.server.restart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * The file {@code restart.stopping}, which has the id of a process that will be started again at once. SIGTERM alone
 * does not tell. bin/restart.bash writes it to {@code dataDir}, and the systemd unit to its runtime directory.
 */
@NullMarked
public final class RestartMark {
    private RestartMark() {}

    /** Whether this process is marked. Deletes the mark, because process ids repeat. */
    public static boolean take(Path dataDir) {
        String runtime = System.getenv("RUNTIME_DIRECTORY");
        boolean isInDataDir = takeFrom(dataDir);
        return isInDataDir || runtime != null && takeFrom(Path.of(runtime));
    }

    private static boolean takeFrom(Path directory) {
        Path file = directory.resolve("restart.stopping");
        try {
            String pid = Files.readString(file).strip();
            Files.delete(file);
            return pid.equals(Long.toString(ProcessHandle.current().pid()));
        } catch (IOException absent) {
            return false;
        }
    }
}
