package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.SessionOwner;

/**
 * Checks in every run that a session is served or ends. It adds up the time in which the ensemble works and a session
 * gets no reply, whether its client is dead or is turned away. That sum must not exceed the session's timeout.
 *
 * <p>An outage stops the count. Once, it may leave the client some time to reconnect, or a whole timeout if no ping was
 * overdue. The count restarts only at a failover, when no process is left that has timed the session throughout.
 */
final class SessionLifetimes {
    static final long SAMPLE_NANOS = 50 * MILLI;
    /** A tick of 2 s, the search for due sessions, and the writes of an expiry. */
    private static final long SLACK_NANOS = 2300 * MILLI;

    private static final long RECONNECT_NANOS = 10 * SECOND;

    private static final class Unserved {
        long nanos;
        long timeoutNanos;
        boolean hadOutage;
        /** The count when the last outage began that found the client on schedule. */
        long forgivenNanos;

        final Set<MemberId> timers = new HashSet<>();
    }

    private final Simulation simulation;
    private final Map<Long, Unserved> sessions = new TreeMap<>();
    private final Map<Long, Long> trustedUntil = new TreeMap<>();
    private long viewId;
    /** A large session ends in steps, whose time does not count as long as they delete ephemerals. */
    private long ephemerals;

    SessionLifetimes(Simulation simulation) {
        this.simulation = simulation;
    }

    /** A ping or a request was answered. A handshake or a partial restore of watches does not count. */
    void served(long sessionId) {
        sessions.put(sessionId, new Unserved());
    }

    /** A client has received something, even the answer to its handshake, and relies on its session for a while. */
    void trusts(long sessionId, int timeoutMillis) {
        trustedUntil.put(sessionId, simulation.world().now() + 2 * timeoutMillis * MILLI / 3);
    }

    /** No lock passes on while its holder relies on it. */
    private void checkTrust() {
        trustedUntil.values().removeIf(until -> until <= simulation.world().now());
        for (long id : trustedUntil.keySet()) {
            require(!simulation.checker().isOver(id), "session 0x%x expires while its client trusts it", id);
        }
    }

    /** To be called every {@link #SAMPLE_NANOS}. */
    void sample() {
        checkTrust();
        ViewRecord view = workingView();
        if (view == null) {
            sessions.values().forEach(SessionLifetimes::noteOutage);
            return;
        }
        StateMachine state = view.members().stream()
                .map(member -> simulation.machine(member.serverId()).state())
                .max(Comparator.comparingLong(StateMachine::lastZxid)) // an overloaded member applies an expiry late
                .orElseThrow();
        sessions.keySet().removeIf(id -> !state.hasSession(id));
        sessions.forEach((id, session) -> {
            followTimers(session, timersOf(state.sessionOwner(id), view), view.viewId() - viewId);
            // The state shortens the timeout of a session that has begun to end.
            session.timeoutNanos = Math.max(session.timeoutNanos, state.sessionTimeoutMillis(id) * MILLI);
            boolean isEnding = state.sessionTimeoutMillis(id) * MILLI < session.timeoutNanos;
            if (!isEnding || state.ephemeralCount() >= ephemerals) {
                count(id, session);
            }
        });
        viewId = view.viewId();
        ephemerals = state.ephemeralCount();
    }

    private static void noteOutage(Unserved session) {
        session.hadOutage = true;
        if (session.nanos <= session.timeoutNanos / 2 + SLACK_NANOS) {
            session.forgivenNanos = Math.max(session.forgivenNanos, session.nanos);
        }
    }

    private static void followTimers(Unserved session, List<MemberId> timers, long viewChanges) {
        session.timers.retainAll(timers);
        // A view that was never sampled may have had other members.
        if (viewChanges != 0 && (viewChanges != 1 || session.timers.isEmpty())) {
            session.nanos = 0;
        }
        if (session.timers.isEmpty()) {
            session.timers.addAll(timers);
        }
    }

    private void count(long id, Unserved session) {
        long timeoutNanos = session.timeoutNanos;
        long reconnectNanos = session.hadOutage ? Math.min(timeoutNanos, RECONNECT_NANOS) : 0;
        session.nanos += SAMPLE_NANOS;
        require(
                session.nanos <= timeoutNanos + Math.max(reconnectNanos, session.forgivenNanos) + SLACK_NANOS,
                "session 0x%x is not served, and outlives its timeout of %d ms%n%s",
                id,
                timeoutNanos / MILLI,
                simulation);
    }

    private static List<MemberId> timersOf(SessionOwner owner, ViewRecord view) {
        return view.members().stream()
                .filter(member -> member.serverId() == owner.serverId() && member.incarnation() == owner.incarnation())
                .findAny()
                .map(List::of)
                .orElse(view.members());
    }

    /** The view, if all its members run in it and no running server has trouble. Otherwise null. */
    private ViewRecord workingView() {
        List<Machine> running = IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .filter(Machine::isUp)
                .toList();
        if (!simulation.network().isHealthy()
                || !running.stream().allMatch(machine -> machine.isHealthy() && !machine.isStopping())) {
            return null;
        }
        List<ViewRecord> views = running.stream()
                .map(machine -> machine.replica().status().view())
                .filter(Objects::nonNull)
                .toList();
        boolean isAgreed = !views.isEmpty()
                && views.stream().allMatch(view -> view.viewId() == views.get(0).viewId())
                && views.size() == views.get(0).members().size();
        return isAgreed ? views.get(0) : null;
    }
}
