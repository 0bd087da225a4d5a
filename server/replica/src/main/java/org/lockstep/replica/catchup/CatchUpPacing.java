package org.lockstep.replica.catchup;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.MainLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows a server's writes while a returning voter is behind, so that it catches up even under heavy load.
 *
 * <p>The log may grow half as fast as that voter takes it in ({@link CatchUpReports}). Every server charges all applied
 * slots to its budget, so the servers need not divide the rate. Writers keep 40% of their earlier rate at first, and
 * that floor halves every 30 seconds. A voter that fails to join gets five minutes of this in any hour, however often
 * it restarts. On the main event loop.
 */
@NullMarked
public final class CatchUpPacing {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpPacing.class);
    private static final long SECOND = 1_000_000_000;
    private static final double INITIAL_FLOOR = 0.4;
    private static final double FLOOR_HALF_LIFE_NANOS = 30.0 * SECOND;
    /** A voter that is slower than this is broken, and must not hold up the ensemble. */
    private static final long MIN_BYTES_PER_SECOND = 1 << 20;
    /** Outlasts the silence of a voter that reinitializes with a copied state. */
    private static final long REPORT_LIFETIME_NANOS = 3 * SECOND;
    /** Writes through other servers can use up the whole budget. */
    private static final long MAX_WAIT_NANOS = SECOND / 2;

    private static final long ALLOWANCE_NANOS = 300 * SECOND;
    private static final long ALLOWANCE_RENEWAL_NANOS = 3600 * SECOND;

    private static final double BURST_SECONDS = 0.1;
    private static final long RETRY_MILLIS = 5;

    private final MainLoop loop;
    private final Runnable retry;
    private final Map<Integer, Report> reports = new TreeMap<>();
    private final Map<Integer, Allowance> allowances = new TreeMap<>();
    private long appliedBytes;

    private long sampledBytes;
    private long sampledAt;
    /** How fast the log grew when it was last not slowed. */
    private double usualBytesPerSecond;

    private long startedAt;
    private double bytesPerSecond;
    /** Writes wait while more than this is applied. */
    private double allowedBytes;

    private long refilledAt;
    private long passedAt;
    private boolean retryScheduled;
    private boolean logged;

    private record Allowance(long beganAt, long usedNanos) {}

    private record Report(long bytesPerSecond, long receivedAt) {}

    /** @param retry runs when writes that had to wait should ask again */
    public CatchUpPacing(MainLoop loop, Runnable retry) {
        this.loop = loop;
        this.retry = retry;
        sampledAt = loop.nanoTime();
    }

    /** A slot of that size has been applied. */
    public void applied(int bytes) {
        appliedBytes += bytes;
    }

    /** The size of all slots applied so far. */
    public long appliedBytes() {
        return appliedBytes;
    }

    /** A voter is behind, and takes in the state or the log at this rate. */
    public void onReport(int serverId, long reportedBytesPerSecond) {
        if (reportedBytesPerSecond < MIN_BYTES_PER_SECOND) {
            return;
        }
        long now = loop.nanoTime();
        if (!chargeAllowance(serverId, now)) {
            if (reports.remove(serverId) != null && logged) {
                LOG.warn(
                        "Server {} has not caught up in five minutes, so writes are no longer slowed for it."
                                + " Check its disk and network, or reduce the load",
                        serverId);
            }
            return;
        }
        if (reports.isEmpty()) {
            startedAt = now;
            refilledAt = now;
            passedAt = now;
            allowedBytes = appliedBytes;
            logged = false;
        }
        reports.put(serverId, new Report(reportedBytesPerSecond, now));
        updateRate(now);
    }

    /** Charges the time for which a new report slows the writers. Returns whether any time is left. */
    private boolean chargeAllowance(int serverId, long now) {
        Allowance before = allowances.getOrDefault(serverId, new Allowance(now, 0));
        Report last = reports.get(serverId);
        long usedNanos = before.usedNanos() + (last == null ? REPORT_LIFETIME_NANOS : now - last.receivedAt());
        allowances.put(serverId, new Allowance(before.beganAt(), usedNanos));
        return usedNanos <= ALLOWANCE_NANOS;
    }

    /** That server has joined the view. */
    public void onAdmitted(int serverId) {
        reports.remove(serverId);
        allowances.remove(serverId);
    }

    /** To be called about twice a second. */
    public void tick() {
        long now = loop.nanoTime();
        if (reports.isEmpty() && now > sampledAt) {
            double latest = (double) (appliedBytes - sampledBytes) * SECOND / (now - sampledAt);
            usualBytesPerSecond = (usualBytesPerSecond + latest) / 2;
        }
        sampledBytes = appliedBytes;
        sampledAt = now;
        reports.values().removeIf(report -> now - report.receivedAt() > REPORT_LIFETIME_NANOS);
        allowances.values().removeIf(allowance -> now - allowance.beganAt() > ALLOWANCE_RENEWAL_NANOS);
    }

    private void updateRate(long now) {
        long slowest = reports.values().stream()
                .mapToLong(Report::bytesPerSecond)
                .min()
                .orElseThrow();
        double floor = usualBytesPerSecond * INITIAL_FLOOR * Math.pow(2, (startedAt - now) / FLOOR_HALF_LIFE_NANOS);
        bytesPerSecond = Math.max(slowest / 2.0, floor);
    }

    /** Whether the next batch may be submitted now. If not, a retry is scheduled. */
    public boolean tryPass() {
        if (reports.isEmpty()) {
            return true;
        }
        long now = loop.nanoTime();
        allowedBytes += bytesPerSecond * (now - refilledAt) / SECOND;
        allowedBytes = Math.min(allowedBytes, appliedBytes + bytesPerSecond * BURST_SECONDS);
        refilledAt = now;
        if (appliedBytes <= allowedBytes || now - passedAt >= MAX_WAIT_NANOS) {
            passedAt = now;
            return true;
        }
        if (!logged) {
            logged = true;
            LOG.warn("Slowing writes until servers {} have caught up. Stop them to end this sooner", reports.keySet());
        }
        scheduleRetry();
        return false;
    }

    /** Whether a retry is scheduled. */
    public boolean isWaiting() {
        return retryScheduled;
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            loop.schedule(
                    () -> {
                        retryScheduled = false;
                        retry.run();
                    },
                    RETRY_MILLIS);
        }
    }
}
