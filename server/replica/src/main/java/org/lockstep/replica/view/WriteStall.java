package org.lockstep.replica.view;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.settings.ReplicaSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a server that keeps its clients is unable to commit their writes. Only members can tell, because a
 * stalled view still feeds its followers. So each member announces a stall, and a follower repeats its feeder's.
 *
 * <p>A server is <em>cold</em> while it applies committed writes late, because their znodes are not in memory. One that
 * is stalled or cold asks load balancers to avoid it, but only if another announces that it is healthy: a client that
 * reaches no server gives its session up.
 */
@NullMarked
public final class WriteStall implements Outages {
    private static final Logger LOG = LoggerFactory.getLogger(WriteStall.class);
    private static final String KEY = "stall";
    private static final String HEALTHY_KEY = "healthy";
    /** A server is healthy this long after its last trouble, so that one that wakes from a pause still learns of it. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long COLD_WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final RunningCore current;
    private final CurrentView view;
    private final ReplicaSettings settings;
    private final LongSupplier nanoTime;
    private final LongSupplier logBlockedAt;
    private String announced = "";
    private boolean healthy;
    private boolean cold;
    private long coldAt = NEVER;
    private long troubleAt = NEVER;

    /** @param logBlockedAt when the main loop last returned from a long wait for the log's disk */
    public WriteStall(
            RunningCore current,
            CurrentView view,
            ReplicaSettings settings,
            LongSupplier nanoTime,
            LongSupplier logBlockedAt) {
        this.nanoTime = nanoTime;
        this.logBlockedAt = logBlockedAt;
        this.current = current;
        this.view = view;
        this.settings = settings;
    }

    /** The role with the cause, or null if this server is neither stalled nor cold. */
    @Nullable
    public RoleReport report() {
        String cause = cause();
        if (cause != null) {
            return reportOf(cause);
        }
        return cold && view.role().servesClients() ? coldReport() : null;
    }

    @Override
    public boolean isStalled() {
        return cause() != null;
    }

    @Override
    public boolean mayHaveKeptClientsOut(long sinceNanos) {
        return lastTroubleAt() >= sinceNanos
                || wasCold(sinceNanos)
                || !otherVoters().allMatch(this::isHealthy);
    }

    @Override
    public boolean wasCold(long sinceNanos) {
        return cold || coldAt >= sinceNanos;
    }

    private long lastTroubleAt() {
        return Math.max(troubleAt, logBlockedAt.getAsLong());
    }

    private Stream<Integer> otherVoters() {
        EnsembleMember core = current.core();
        return core.status().countedVoterIds().stream()
                .filter(id -> id != core.self().serverId());
    }

    /** False for a server that is unreachable, or runs a release that does not announce it. */
    private boolean isHealthy(int serverId) {
        ServerSettings other = settings.announced(serverId);
        return other != null && Boolean.parseBoolean(other.details().get(HEALTHY_KEY));
    }

    private boolean isLastResort() {
        return otherVoters().noneMatch(this::isHealthy);
    }

    private RoleReport coldReport() {
        return new RoleReport(
                view.role().label(),
                "it applies writes late, because it has to read their znodes from disk",
                "If this lasts, give it more memory for the page cache, or a faster disk for dataDir.",
                true,
                isLastResort());
    }

    private RoleReport reportOf(String cause) {
        ViewRecord record = view.record();
        String nextStep = record != null && record.voters().size() == 1
                ? "Check its disk."
                : "Start any missing voter. On each host, lockstep doctor tests the disk and the connections.";
        return new RoleReport(
                view.role().label(), "no write can commit, because " + cause, nextStep, false, isLastResort());
    }

    /** To be called after each tick of the core. */
    public void tick(boolean isCold) {
        long now = nanoTime.getAsLong();
        if (isCold && !wasCold(now - COLD_WARNING_NANOS)) {
            Events.warn(LOG, EventTag.WRITES, coldReport().sentences("This server"));
        }
        coldAt = cold ? now : coldAt;
        cold = isCold;
        if (cold || !view.role().servesClients() || isStalled()) {
            troubleAt = now;
        }
        boolean recovered = now - lastTroubleAt() >= RECOVERY_NANOS;
        if (recovered != healthy) {
            healthy = recovered;
            settings.announce(HEALTHY_KEY, Boolean.toString(healthy));
        }
        announceStall();
        long pauseMillis = current.core().pauses().takeLongPauseMillis();
        if (pauseMillis > 0) {
            Events.warn(LOG, EventTag.PAUSE.withPause(pauseMillis), "Writes paused for about {} ms", pauseMillis);
        }
    }

    /** Announces and logs a stall that this server has noticed itself. */
    private void announceStall() {
        String own = view.role().servesClients() ? current.core().stall() : null;
        String cause = own == null ? "" : own;
        if (cause.equals(announced)) {
            return;
        }
        if (announced.isEmpty()) {
            Events.warn(LOG, EventTag.WRITES, reportOf(cause).sentences("This server"));
        } else if (cause.isEmpty() && view.role().servesClients()) {
            Events.info(LOG, EventTag.WRITES, "Writes can commit again");
        }
        announced = cause;
        settings.announce(KEY, cause);
    }

    /** Null if writes can commit, or if this server's role already says that it serves nobody. */
    private @Nullable String cause() {
        if (!view.role().servesClients()) {
            return null;
        }
        EnsembleMember core = current.core();
        String own = core.stall();
        if (own != null || core.status().role().isInView()) {
            return own;
        }
        return reportedBy(core.standing().feederId());
    }

    @Override
    public boolean hears(int serverId) {
        return current.core().standing().contacts().heard().contains(serverId);
    }

    /** Whether that member announces that no write can commit. */
    public boolean isReportedBy(int serverId) {
        return reportedBy(serverId) != null;
    }

    private @Nullable String reportedBy(int serverId) {
        ServerSettings other = current.core().settingsOf(serverId);
        String reported = other == null ? "" : other.details().getOrDefault(KEY, "");
        return reported.isEmpty() ? null : reported;
    }
}
