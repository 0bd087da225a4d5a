package org.lockstep.server.handover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file in which the new process tells {@code zkServer.sh} the outcome, in one line. Thread-safe. */
@NullMarked
public final class StatusFile {
    private static final Logger LOG = LoggerFactory.getLogger(StatusFile.class);
    private static final long HEARTBEAT_NANOS = 250_000_000;

    private final Path file;
    private boolean begun;
    private boolean written;

    public StatusFile(Path file) {
        this.file = file;
    }

    /**
     * Records that the old process may stop from now on, in case this one dies without writing its line. Until then,
     * that file holds a rising count. The script kills a process whose count stops, because it would keep its clients'
     * sockets open.
     */
    synchronized void begin() throws IOException {
        Path heartbeat = Files.writeString(sibling(".begun"), "0");
        begun = true;
        Thread thread = new Thread(() -> beatUntilWritten(heartbeat), "lockstep-handover-heartbeat");
        thread.setDaemon(true);
        thread.start();
    }

    private void beatUntilWritten(Path heartbeat) {
        for (long count = 1; !Files.exists(file) && Files.exists(heartbeat); count++) {
            try {
                // In place, so that the script never reads an empty file, and a deleted one stays deleted.
                Files.writeString(heartbeat, Long.toString(count), StandardOpenOption.WRITE);
            } catch (IOException e) {
                LOG.debug("Cannot write to {}", heartbeat, e);
            }
            LockSupport.parkNanos(HEARTBEAT_NANOS);
        }
    }

    /** @param serves false if the server is still waiting for a majority */
    void succeeded(boolean serves, int kept, int reconnecting) {
        write((serves ? "serving" : "waiting") + " kept=" + kept + " reconnecting=" + reconnecting);
    }

    /** The handover has not begun. */
    public void notBegun(HandoverException cause) {
        write(cause.kind().name().toLowerCase(Locale.ROOT) + ": " + cause.getMessage());
    }

    public synchronized void failed(String reason) {
        write((begun ? "aborted: " : "failed: ") + reason);
    }

    /** Only the first line counts. */
    private synchronized void write(String line) {
        if (written) {
            return;
        }
        written = true;
        try {
            Path draft = Files.writeString(sibling(".new"), line.replaceAll("\\R", "; ") + "\n");
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn("Cannot write the outcome of the restart to {}: {}", file, e.toString());
        }
    }

    private Path sibling(String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }
}
