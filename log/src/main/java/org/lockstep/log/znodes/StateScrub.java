package org.lockstep.log.znodes;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a state that was too large to be checked at the start: once, on a thread of its own, while clients are served. */
public final class StateScrub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateScrub.class);
    /** The clients that come back have the processors first. */
    private static final long FIRST_PAUSE_SECONDS = 1;
    private static final long RETRY_SECONDS = 10;
    private static final long RETRY_SECONDS_MAX = 3600;

    private final Thread thread;
    private boolean closed;

    /**
     * Begins, unless {@code state} is checked. To be closed before the state.
     *
     * @param growthBytesMax by how much the file may grow, since its pages are not used again meanwhile, before the check begins anew
     * @param standBack lowers the priority of the thread that runs it
     * @param failed hears, on that thread, of damage, or that the file cannot be read
     */
    public StateScrub(LmdbState state, LongSupplier growthBytesMax, Runnable standBack, Consumer<Throwable> failed) {
        thread = new Thread(() -> run(state, growthBytesMax, standBack), "lockstep-scrub");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, e) -> failed.accept(e));
        if (!state.isChecked()) {
            thread.start();
        }
    }

    private void run(LmdbState state, LongSupplier growthBytesMax, Runnable standBack) {
        if (!pause(FIRST_PAUSE_SECONDS)) {
            return;
        }
        standBack.run();
        long startNanos = System.nanoTime();
        long pauseSeconds = RETRY_SECONDS;
        // The file never gets shorter. What one attempt has left free in it the next one has for nothing.
        while (state.check(Math.min(growthBytesMax.getAsLong(), state.liveBytes() / 2), this::isOpen) == null) {
            if (isOpen()) {
                LOG.info("The state grew too much during its integrity check: restarting the check in {} s", pauseSeconds);
            }
            if (!pause(pauseSeconds)) {
                return;
            }
            pauseSeconds = Math.min(2 * pauseSeconds, RETRY_SECONDS_MAX);
        }
        LOG.info("Checked every page and znode of the state in {} ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    private synchronized boolean isOpen() {
        return !closed;
    }

    /** False when it is not to go on. */
    private synchronized boolean pause(long seconds) {
        try {
            if (!closed) {
                TimeUnit.SECONDS.timedWait(this, seconds);
            }
            return !closed;
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** Breaks the check off, and waits for that. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
