package org.lockstep.store;

import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.lockstep.metrics.Meters;
import org.lockstep.state.tables.ContentCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the whole state on a thread of its own, while clients are served: soon after the start, periodically, when a read has
 * found something suspicious, and on request.
 */
public final class StateScrub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateScrub.class);
    /** The clients that come back have the processors first. */
    private static final long FIRST_PAUSE_MILLIS = 1000;
    private static final long RETRY_SECONDS = 10;
    private static final long RETRY_SECONDS_MAX = 3600;
    /** The pause after a scrub lasts at least this many times as long as the scrub, so a client cannot keep it running. */
    private static final int PAUSE_FACTOR = 4;

    private final StateStore state;
    private final long intervalMillis;
    private final LongSupplier growthBytesMax;
    private final Listener listener;
    private final Thread thread;
    private final List<Runnable> requests = new ArrayList<>();
    private boolean requested;
    private boolean closed;
    private volatile long completedCount;
    private volatile long lastEndMillis;
    private volatile long lastDurationMillis;

    /** Called on the scrub's thread. */
    public interface Listener {
        /** All pages and checksums are valid; {@code content} says whether the znodes match their digest. */
        void onCompleted(ContentCheck.Result content);

        /** The file is damaged or cannot be read. No further scrub follows. */
        void onFailed(Throwable cause);
    }

    /**
     * Starts the thread. To be closed before the state.
     *
     * @param intervalMillis the pause between two periodic scrubs; 0 for none
     * @param growthBytesMax by how much the file may grow, since its pages are not used again meanwhile, before the check begins anew
     * @param standBack lowers the priority of the thread that runs it
     */
    public StateScrub(StateStore state, long intervalMillis, LongSupplier growthBytesMax, Runnable standBack, Listener listener,
            MetricRegistry registry) {
        this.state = state;
        this.intervalMillis = intervalMillis;
        this.growthBytesMax = growthBytesMax;
        this.listener = listener;
        Meters.gauge(registry, "state.scrubs", () -> completedCount);
        Meters.gauge(registry, "state.scrub.last.time.seconds", () -> TimeUnit.MILLISECONDS.toSeconds(lastEndMillis));
        Meters.gauge(registry, "state.scrub.last.duration.ms", () -> lastDurationMillis);
        state.health().onSuspicion(this::suspect);
        thread = new Thread(() -> run(standBack), "lockstep-scrub");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, e) -> listener.onFailed(e));
        thread.start();
    }

    /** Asks for a scrub that begins after this call. {@code done} runs on the scrub's thread, after the listener. Any thread. */
    public synchronized void request(Runnable done) {
        requests.add(done);
        requested = true;
        notifyAll();
    }

    private synchronized void suspect(Throwable symptom) {
        if (!requested) {
            LOG.warn("Checking the state file, because a read failed: {}", symptom.toString());
            requested = true;
            notifyAll();
        }
    }

    private void run(Runnable standBack) {
        if (!pause(FIRST_PAUSE_MILLIS, true)) {
            return;
        }
        standBack.run();
        do {
            List<Runnable> served = takeRequests();
            if (!scrub()) {
                return;
            }
            served.forEach(Runnable::run);
        } while (pause(PAUSE_FACTOR * lastDurationMillis, false) && pause(periodMillis(), true));
    }

    private long periodMillis() {
        return intervalMillis == 0 ? Long.MAX_VALUE : intervalMillis - PAUSE_FACTOR * lastDurationMillis;
    }

    private synchronized List<Runnable> takeRequests() {
        List<Runnable> taken = List.copyOf(requests);
        requests.clear();
        requested = false;
        return taken;
    }

    /** Tries until one pass is complete; false when it was closed before. */
    private boolean scrub() {
        boolean isFirstCheck = !state.health().isChecked();
        for (long pauseSeconds = RETRY_SECONDS;; pauseSeconds = Math.min(2 * pauseSeconds, RETRY_SECONDS_MAX)) {
            long startNanos = System.nanoTime();
            ContentCheck.Result content = state.check(growthBytesMax.getAsLong(), this::isOpen);
            if (content != null) {
                state.protect(this::isOpen);
                completed(content, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), isFirstCheck);
                return true;
            }
            if (isOpen()) {
                LOG.info("The state grew too much during its integrity check: restarting the check in {} s", pauseSeconds);
            }
            if (!pause(TimeUnit.SECONDS.toMillis(pauseSeconds), false)) {
                return false;
            }
        }
    }

    private void completed(ContentCheck.Result content, long durationMillis, boolean isFirstCheck) {
        if (isFirstCheck) {
            LOG.info("Checked every page and znode of the state in {} ms", durationMillis);
        }
        listener.onCompleted(content);
        lastDurationMillis = durationMillis;
        lastEndMillis = System.currentTimeMillis();
        completedCount++;
    }

    private synchronized boolean isOpen() {
        return !closed;
    }

    /** False when it is not to go on. */
    private synchronized boolean pause(long millis, boolean endsOnRequest) {
        long startNanos = System.nanoTime();
        long leftMillis = millis;
        try {
            while (leftMillis > 0 && !closed && !(endsOnRequest && requested)) {
                wait(leftMillis);
                leftMillis = millis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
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
