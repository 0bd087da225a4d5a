package org.lockstep.replica.disk;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.time.StallTimer;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators of commits that the medium took too long for: a slow disk is the commonest cause of slow clients. */
public final class FlushWatch {
    /** Under ZooKeeper's name, as {@code mntr} shows it. */
    static final String EXCEEDED = "fsync.threshold.exceed.count";
    private static final Logger LOG = LoggerFactory.getLogger(FlushWatch.class);
    /** A longer sleep of the watching thread means that the whole process was paused. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final long thresholdNanos;
    private final long thresholdMillis;
    private final Counter exceeded;
    private final StallTimer flush;
    private final StallTimer sleep;
    private final StallTimer sincePause;
    private volatile boolean warned;

    /** @param thresholdMillis {@code fsync.warningthresholdms}: what takes longer is counted and logged */
    public FlushWatch(long thresholdMillis, LongSupplier nanoTime, MetricRegistry registry) {
        this.flush = new StallTimer(nanoTime);
        this.sleep = new StallTimer(nanoTime);
        this.sincePause = new StallTimer(nanoTime);
        this.thresholdMillis = thresholdMillis;
        this.thresholdNanos = TimeUnit.MILLISECONDS.toNanos(thresholdMillis);
        this.exceeded = registry.counter(EXCEEDED);
    }

    /** The caller is about to wait for the medium; one does at a time. */
    void flushBegins() {
        flush.restart();
        warned = false;
    }

    /** Returns how long the flush took. */
    long flushEnds() {
        long nanos = flush.nanos();
        flush.setWaiting(false);
        took(nanos);
        return nanos;
    }

    /**
     * Tells, once, of a flush that has taken too long and is not over: it may never be. For one thread that never waits for the
     * medium itself, as the main event loop may.
     */
    public void look() {
        if (sleep.nanos() > PAUSE_NANOS) {
            sincePause.restart();
        }
        sleep.setWaiting(false);
        long nanos = flush.nanos();
        if (!warned && nanos > thresholdNanos) {
            warned = true;
            Events.warn(LOG, EventTag.FSYNC, "fsync of the log has not finished after {} ms (fsync.warningthresholdms={}): the disk may be hung, and "
                    + "requests that need it are blocked; check the disk and the kernel log",
                    TimeUnit.NANOSECONDS.toMillis(nanos),
                    thresholdMillis);
        }
    }

    /** The watching thread will call {@link #look} within a second. */
    public void sleepBegins() {
        sleep.restart();
    }

    /** Whether the watching thread was stopped too within the last {@code nanos}, so that the disk is not to blame. */
    boolean wasPausedWithin(long nanos) {
        return sleep.nanos() > PAUSE_NANOS || sincePause.isWaiting() && sincePause.nanos() < nanos;
    }

    /** Notes a commit to the log that took {@code nanos}, its flush included. */
    void took(long nanos) {
        if (nanos > thresholdNanos) {
            exceeded.inc();
            Events.warn(LOG, EventTag.FSYNC, "fsync of the log took {} ms (fsync.warningthresholdms={}), which delays clients; use a faster disk, or give "
                    + "the log its own disk with dataLogDir", TimeUnit.NANOSECONDS.toMillis(nanos),
                    thresholdMillis);
        }
    }
}
