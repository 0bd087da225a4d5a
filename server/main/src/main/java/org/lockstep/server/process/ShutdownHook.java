package org.lockstep.server.process;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the server in order on SIGTERM. A start that is in progress finishes first, because it has the log open. */
@NullMarked
public final class ShutdownHook {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownHook.class);

    /** Leaves time for the stop within the 30 s that zkServer.sh and Kubernetes wait. */
    private static final int START_SECONDS_MAX = 20;

    private final CompletableFuture<Runnable> stop = new CompletableFuture<>();
    private final Path dataDir;
    private final QueuedLogging logging;

    public ShutdownHook(Path dataDir, QueuedLogging logging) {
        this.dataDir = dataDir;
        this.logging = logging;
    }

    /** Call this before the data is opened. Does not return if the JVM is already exiting. */
    public void install() {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(this::run, "lockstep-shutdown"));
        } catch (IllegalStateException exiting) {
            while (true) {
                LockSupport.park();
            }
        }
    }

    public void started(Runnable stopServer) {
        stop.complete(stopServer);
    }

    private void run() {
        // Without data there is nothing to close, and a takeover from ZooKeeper may wait for its peers indefinitely.
        if (!stop.isDone() && DataDirectory.exists(dataDir)) {
            LOG.info("Stopping as soon as the start has finished");
            Runnable giveUp = () -> LOG.warn(
                    "The start has not finished within {} s. The next one recovers as after a crash",
                    START_SECONDS_MAX);
            stop.completeOnTimeout(giveUp, START_SECONDS_MAX, TimeUnit.SECONDS).join();
        }
        stop.getNow(() -> {}).run();
        LOG.info("Stopped");
        logging.awaitWritten();
    }
}
