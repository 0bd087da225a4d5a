package org.lockstep.server.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.SessionSecret;

/** The files of the session secrets, which a running server needs a moment to read again. */
@NullMarked
final class SecretFiles {
    /** The server starts a read every second, and announces its result a second later. */
    private static final long NOTICE_MILLIS = 3000;

    private SecretFiles() {}

    /** Waits if a file has just changed, so that the server's answer covers that change. */
    static void awaitNoticed(ServerConfig config) {
        long changed = Stream.of(
                        config.sessionSecrets().secret(),
                        config.sessionSecrets().accepted())
                .filter(Objects::nonNull)
                .mapToLong(SecretFiles::changedMillis)
                .max()
                .orElse(0);
        long age = Math.max(0, System.currentTimeMillis() - changed);
        try {
            Thread.sleep(Math.max(0, NOTICE_MILLIS - age));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Not the time of modification, which {@code mv} and {@code scp -p} keep. */
    private static long changedMillis(SessionSecret secret) {
        try {
            return ((FileTime) Files.getAttribute(Path.of(secret.file()), "unix:ctime")).toMillis();
        } catch (IOException | UnsupportedOperationException goneOrNotUnix) {
            return 0;
        }
    }
}
