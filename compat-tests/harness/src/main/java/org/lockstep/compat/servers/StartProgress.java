package org.lockstep.compat.servers;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Tells when Lockstep's start is complete. It answers {@code srvr} earlier: before it stops cleanly on SIGTERM, can
 * hand its clients over, has logged its banner, or answers on its admin and metrics ports.
 */
@NullMarked
@FunctionalInterface
public interface StartProgress {
    boolean isStartComplete() throws IOException;

    /** For a JVM that appends to {@code log} from {@code offset} on. */
    static StartProgress of(long pid, Path log, long offset) {
        return () -> !awaitsBanner(log, offset) && !isOpeningPorts(pid);
    }

    /** False if the log level hides the banner. */
    private static boolean awaitsBanner(Path log, long offset) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skip(offset);
            String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            int banner = text.indexOf("ms after JVM start");
            return text.contains(" INFO ") && (banner < 0 || text.indexOf("fsync policy", banner) < 0);
        }
    }

    private static boolean isOpeningPorts(long pid) {
        File[] threads = new File("/proc/" + pid + "/task").listFiles();
        if (threads == null) {
            return false;
        }
        for (File thread : threads) {
            try {
                // The kernel keeps 15 characters of the name.
                if (Files.readString(thread.toPath().resolve("comm")).startsWith("lockstep-surfac")) {
                    return true;
                }
            } catch (IOException ended) {
                continue;
            }
        }
        return false;
    }
}
