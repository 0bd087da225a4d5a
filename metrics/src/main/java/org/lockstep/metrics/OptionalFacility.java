package org.lockstep.metrics;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * What the server asks of the operating system only to be faster or better informed. A sandbox may deny any of it. The
 * server then warns once, and goes on without. Thread-safe.
 */
@NullMarked
public enum OptionalFacility {
    MINCORE("mincore", "a read that misses the page cache holds up other clients"),
    MADVISE("madvise", "each read that misses the page cache also evicts useful pages"),
    PRIORITY("setpriority", "checks of the stored state compete with clients for the processor"),
    SEND_QUEUE("ioctl", "an event replay may leave out events that were still in this server's socket buffer"),
    INOTIFY("inotify", "it polls for requests to restart"),
    STATFS("statfs", "a full disk stops it without a warning"),
    BOOT_ID(
            "/proc/sys/kernel/random/boot_id",
            "it treats every crash as a power loss, and cannot recognize a request that crashes it repeatedly"),
    HOST_NAME("/proc/sys/kernel/hostname", "envi shows no host name"),
    PROCESS_STATISTICS("/proc/self", "some metrics about the process are missing");

    /** Other systems are not expected to have these. */
    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    private final String label;
    private final String consequence;
    private final AtomicBoolean failed = new AtomicBoolean();

    OptionalFacility(String label, String consequence) {
        this.label = label;
        this.consequence = consequence;
    }

    /** Returns the result of {@code use}, or nothing if that fails. */
    public <T> Optional<T> attempt(Callable<T> use) {
        try {
            return Optional.of(use.call());
        } catch (Exception | LinkageError | InternalError e) { // the management beans throw the last one
            reportFailure(e.toString());
            return Optional.empty();
        }
    }

    /** Logs a warning the first time. */
    public void reportFailure(String cause) {
        if (!failed.getAndSet(true) && IS_LINUX) {
            LoggerFactory.getLogger(OptionalFacility.class)
                    .warn("Cannot use {} ({}). The server works without it, but {}", label, cause, consequence);
        }
    }

    /** Lets frequent callers stop trying. */
    public boolean hasFailed() {
        return failed.get();
    }
}
