package org.lockstep.server.warmup;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.LibC;
import org.lockstep.replica.view.JoinWarmUp;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.ResourceLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link WarmUp#rehearseJoin} beside a server that is catching up. */
@NullMarked
public final class JoinRehearsal implements JoinWarmUp.Rehearsal {
    private static final Logger LOG = LoggerFactory.getLogger(JoinRehearsal.class);
    /** The scratch servers are outside the memory budget. */
    private static final long HEAP_BYTES_MIN = 200 << 20;
    /** With less, the warm-up outlasts the time that the join waits for it. */
    private static final long MILLICORES_MIN = 1000;
    /** The compilers keep their memory for five seconds after they have used it. */
    private static final long TRIM_DELAY_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final ScratchServer.Starter starter;
    private final ServerConfig config;
    private volatile boolean isDecided;
    private volatile boolean isRunning;
    private volatile boolean isWanted;

    /** On any other thread, an uncaught exception ends the process. */
    private static final class ScratchThreads extends ThreadGroup {
        ScratchThreads() {
            super("lockstep-warm-up");
        }

        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
            LOG.warn("The warm-up has failed, so clients will wait longer: {}", failure.toString());
        }
    }

    public JoinRehearsal(ScratchServer.Starter starter, ServerConfig config) {
        this.starter = starter;
        this.config = config;
    }

    @Override
    public boolean run(boolean wanted) {
        isWanted = wanted;
        if (!isDecided) {
            isDecided = true;
            if (wanted && hasResources() && allowsOpenPorts()) {
                isRunning = true;
                Thread thread = new Thread(new ScratchThreads(), this::rehearse, "lockstep-warm-up");
                thread.setDaemon(true);
                thread.start();
            }
        }
        return isRunning;
    }

    /** The start script adds flags only for a tight limit. */
    private static boolean hasResources() {
        ResourceLimits limits = ResourceLimits.ofThisProcess();
        long heapBytes = Runtime.getRuntime().maxMemory();
        return heapBytes >= HEAP_BYTES_MIN
                && limits.hasRoomToWarmUp(heapBytes)
                && limits.millicores() >= MILLICORES_MIN
                && limits.flags().isEmpty();
    }

    /** Any local user can connect to the scratch servers, and they would log in with this JVM's JAAS file. */
    private boolean allowsOpenPorts() {
        return config.clientPort() >= 0
                && config.requiredAuthSchemes().isEmpty()
                && System.getProperty("java.security.auth.login.config") == null;
    }

    private void rehearse() {
        long startNanos = System.nanoTime();
        try {
            if (!WarmUp.isPossible(config) || !WarmUp.rehearseJoin(starter, () -> isWanted)) {
                return;
            }
            if (isWanted) { // in the view, all writes would wait for a full collection
                System.gc(); // frees the scratch servers' direct buffers
            }
            LOG.info(
                    "Warmed up for {} ms to join the view",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        } finally {
            isRunning = false;
        }
        trimLater();
    }

    private static void trimLater() {
        try {
            TimeUnit.NANOSECONDS.sleep(TRIM_DELAY_NANOS);
            LibC.trimHeap();
        } catch (IOException e) {
            LOG.debug("Cannot return freed memory to the kernel", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
