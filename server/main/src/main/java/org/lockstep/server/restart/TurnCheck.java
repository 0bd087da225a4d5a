package org.lockstep.server.restart;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Lets the new process of a handover check that a turn to restart still holds, because its warm-up takes a while. */
@NullMarked
public final class TurnCheck {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private TurnCheck() {}

    /** Returns whether the server on {@code dataDir} grants the request now, or does so within {@code patience}. */
    public static boolean awaitGranted(Path dataDir, long requestId, Duration patience) throws IOException {
        long start = System.nanoTime();
        while (!RequestFiles.isGranted(dataDir, requestId)) {
            if (System.nanoTime() - start >= patience.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
