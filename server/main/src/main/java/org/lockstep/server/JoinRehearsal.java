package org.lockstep.server;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.view.JoinWarmUp;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link WarmUp#rehearseJoin} beside a server that is catching up. */
@NullMarked
final class JoinRehearsal implements JoinWarmUp.Rehearsal {
    private static final Logger LOG = LoggerFactory.getLogger(JoinRehearsal.class);
    /** The scratch servers are outside the memory budget. */
    private static final long HEAP_BYTES_MIN = 200 << 20;

    private final ServerConfig config;
    private volatile boolean isDecided;
    private volatile boolean isRunning;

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

    JoinRehearsal(ServerConfig config) {
        this.config = config;
    }

    @Override
    public boolean run(boolean wanted) {
        if (!isDecided) {
            isDecided = true;
            if (wanted && hasResources()) {
                isRunning = true;
                Thread thread = new Thread(new ScratchThreads(), this::rehearse, "lockstep-warm-up");
                thread.setDaemon(true);
                thread.start();
            }
        }
        return isRunning;
    }

    /** The start script adds flags only for a tight CPU or memory limit. */
    private static boolean hasResources() {
        return Runtime.getRuntime().maxMemory() >= HEAP_BYTES_MIN
                && ResourceLimits.ofThisProcess().flags().isEmpty();
    }

    private void rehearse() {
        try {
            long startNanos = System.nanoTime();
            if (WarmUp.isPossible(config) && WarmUp.rehearseJoin()) {
                LOG.info(
                        "Warmed up for {} ms to join the view",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }
        } finally {
            isRunning = false;
        }
    }
}
