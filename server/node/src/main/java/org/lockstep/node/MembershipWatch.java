package org.lockstep.node;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.ensemble.core.context.Obstacles;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.view.RoleReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows this server's standing in its ensemble, on the main event loop. It drives the {@link FoundingGuard} until
 * there is a view, passes on each decided view, and tells the operator about a long wait for a majority.
 */
@NullMarked
final class MembershipWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipWatch.class);
    private static final int GUARD_POLL_MILLIS = 25;
    private static final int MAJORITY_WAIT_TIMEOUTS = 10;
    private static final String LAST_RESORT = "If too many disks are lost for good, stop all servers and run"
            + " zkServer.sh recover on the one with the newest data (docs/tasks/recovery.md).";

    private final MainLoop loop;
    private final ServerMembership membership;
    private final Supplier<EnsembleMember> cores;
    private final Runnable needsOthers;
    private final Runnable reopen;
    private final FatalHandler fatal;
    private long startedNanos;
    private long lastHelpedNanos;
    private boolean warned;
    private @Nullable ViewRecord seen;
    private boolean started;
    private boolean closed;

    /**
     * @param cores supplies the core of the current incarnation
     * @param needsOthers called when a server that is configured alone turns out to depend on others
     * @param reopen called when a standalone server has joined an ensemble, and has to be opened again as a member
     */
    MembershipWatch(
            MainLoop loop,
            ServerMembership membership,
            Supplier<EnsembleMember> cores,
            Runnable needsOthers,
            Runnable reopen,
            FatalHandler fatal) {
        this.loop = loop;
        this.membership = membership;
        this.cores = cores;
        this.needsOthers = needsOthers;
        this.reopen = reopen;
        this.fatal = fatal;
    }

    /** Call this once the peer port is open, because {@code bootstrap.wait} counts from here. */
    void start() {
        loop.execute(() -> {
            started = true;
            startedNanos = loop.nanoTime();
            lastHelpedNanos = startedNanos;
            poll();
        });
    }

    private void poll() {
        check();
        if (!closed && membership.guard() != null) {
            loop.schedule(this::poll, GUARD_POLL_MILLIS);
        }
    }

    /** To be called periodically, and often while this server does not serve. */
    void check() {
        if (!started || closed) {
            return;
        }
        try {
            EnsembleMember core = cores.get();
            FoundingGuard guard = membership.guard();
            ViewRecord decided = core.status().decided();
            if (decided != null) {
                checkView();
                checkMajority(core, decided);
            } else if (guard != null && guard.check(core, loop.nanoTime() - startedNanos)) {
                needsOthers.run();
            }
        } catch (RuntimeException e) {
            fatal.onFatal("checking the membership failed", e);
        }
    }

    /** Takes note of the newest decided view now, rather than at the next poll. */
    void checkView() {
        ViewRecord view = cores.get().status().decided();
        if (view == null || view.equals(seen)) {
            return;
        }
        seen = view;
        if (membership.viewDecided(view, cores.get().self())) {
            needsOthers.run();
            if (membership.ensemble().standalone()) {
                reopen.run();
            }
        }
    }

    private void checkMajority(EnsembleMember core, ViewRecord view) {
        long now = loop.nanoTime();
        boolean hasVote = view.listsDisk(core.self().serverId(), core.self().diskId());
        if (!hasVote || membership.isAlone() || !lacksMajority(core)) {
            lastHelpedNanos = now;
            warned = false;
        } else if (!warned
                && now - lastHelpedNanos
                        >= MAJORITY_WAIT_TIMEOUTS * membership.options().failureTimeoutNanos()) {
            warned = true;
            String advice = unlistedAdvice(view);
            LOG.warn(
                    "This server has waited {} s for a majority of the voters {}. {}",
                    TimeUnit.NANOSECONDS.toSeconds(now - lastHelpedNanos),
                    view.voters().stream().map(Voter::serverId).toList(),
                    advice != null
                            ? advice
                            : "If they are running, lockstep doctor tests the connections to them."
                                    + " Otherwise start them with their data. "
                                    + LAST_RESORT);
        }
    }

    private static boolean lacksMajority(EnsembleMember core) {
        return core.status().role() instanceof Role.Waiting waiting
                && (waiting.reason() == WaitReason.NO_MAJORITY || waiting.reason() == WaitReason.CUT_OFF);
    }

    /** Gives a better next step if this server waits for voters that its operator may believe to be removed. */
    RoleReport explain(RoleReport report) {
        if (!started || report.ready()) {
            return report;
        }
        ViewRecord view = cores.get().status().decided();
        String advice = view != null && lacksMajority(cores.get()) ? unlistedAdvice(view) : null;
        return advice == null
                ? report
                : new RoleReport(report.role(), report.cause(), advice, false, report.wantsClients());
    }

    /** Null unless a voter is missing that this server's configuration does not list as one. */
    private @Nullable String unlistedAdvice(ViewRecord view) {
        List<Integer> listed = membership.configured().voterIds();
        List<Integer> missing = view.countedVoterIds().stream()
                .filter(id -> !cores.get().standing().contacts().heard().contains(id))
                .toList();
        if (listed.containsAll(missing)) {
            return null;
        }
        return "Its configured list of the voters " + listed + " is not in force. Start "
                + Obstacles.servers(missing) + " with the same data and configuration as before, or repair the"
                + " network. Then run lockstep status, which says what an edited list needs. " + LAST_RESORT;
    }

    /**
     * Checks once more, so that the next start knows of a view that came after the last poll. Not on the main event
     * loop.
     */
    @Override
    public void close() {
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        loop.runAndWait(() -> {
            closed = true;
            try {
                checkView();
            } catch (RuntimeException e) {
                failure.set(e);
            }
        });
        RuntimeException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
    }
}
