package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.frontend.session.TimerEvent.Checked;
import org.lockstep.frontend.session.TimerEvent.CutOff;
import org.lockstep.frontend.session.TimerEvent.Heard;
import org.lockstep.frontend.session.TimerEvent.PauseCounted;
import org.lockstep.frontend.session.TimerEvent.PauseLeftOut;
import org.lockstep.frontend.session.TimerEvent.Resumed;
import org.lockstep.frontend.session.TimerEvent.SilenceReported;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.sessions.SessionOwner;

/** The expiry rules of docs/internals/sessions.md, as pure functions. */
@NullMarked
final class ExpiryRules {
    /** Covers a client's sleep between two attempts to connect, and the time that an outage takes to be noticed. */
    private static final int RECONNECT_MILLIS_MIN = 3_000;
    /** After a longer outage, clients have backed off, and load balancers have to probe the server again. */
    private static final int RECONNECT_MILLIS_MAX = 10_000;
    /** A marker that takes longer may have waited for a paused server. */
    private static final int MARKER_MILLIS_MAX = 100;

    /** What this server knows of a session's client. */
    enum Client {
        CONNECTED,
        /** It is connected, and this server cannot keep up with reading from it. */
        KEPT_WAITING,
        /** Its last connection was to this process. */
        DISCONNECTED,
        /** Its last connection was to a process outside the view. */
        ELSEWHERE
    }

    enum Verdict {
        LIVES,
        /** Another marker decides. */
        IN_DOUBT,
        EXPIRES
    }

    private ExpiryRules() {}

    /** Rule E1: whether this server times, as a member, the sessions of that owner. */
    static boolean isGuardian(EnsembleView view, SessionOwner owner) {
        for (MemberId member : view.members()) {
            if (member.serverId() == owner.serverId() && member.incarnation() == owner.incarnation()) {
                return member.equals(view.self());
            }
        }
        return view.isMember();
    }

    /** Rule E3. It takes the timer's parts, because it runs for every session in every timeout. */
    static long dueMillis(long startMillis, int timeoutMillis, long tickMillis) {
        return ((startMillis + timeoutMillis) / tickMillis + 1) * tickMillis;
    }

    /** Rule E2: the earliest start of the timer that outlasts the client's trust in a reply. */
    static long startAfterReply(int timeoutMillis, long replyMillis) {
        return replyMillis - timeoutMillis / 3;
    }

    /** Rule E4: the timer of a session that this server takes over. */
    static SessionTimer takenOver(int timeoutMillis, boolean isOrphan, boolean joins, long nowMillis) {
        return new SessionTimer(timeoutMillis, nowMillis, !isOrphan, joins && isOrphan);
    }

    static SessionTimer next(SessionTimer timer, Client client, TimerEvent event) {
        return switch (event) {
            case Heard(long now) -> new SessionTimer(timer.timeoutMillis(), now, true, false); // rule E2
            case Checked(long now) -> client == Client.KEPT_WAITING ? restarted(timer, now) : timer; // rule E2
            case SilenceReported(long since) -> timer.takesSilence() ? notAfter(timer, since) : timer; // rule E4
            case CutOff cutOff -> cutOff(timer, client, cutOff);
            case Resumed resumed -> resumed(timer, resumed);
            case PauseLeftOut(long now) -> notAfter(timer, now); // rule E8
            case PauseCounted pause -> paused(timer, client, pause);
        };
    }

    private static SessionTimer restarted(SessionTimer timer, long millis) {
        return new SessionTimer(timer.timeoutMillis(), millis, timer.heardSinceOutage(), false);
    }

    private static SessionTimer notAfter(SessionTimer timer, long millis) {
        return timer.startedAt(Math.min(timer.startMillis(), millis));
    }

    /** Rule E6. For the client of another server, only the reports can show that it was on schedule. */
    private static SessionTimer cutOff(SessionTimer timer, Client client, CutOff event) {
        boolean isOnSchedule = switch (client) {
            case CONNECTED, KEPT_WAITING -> hadPingedBy(timer, event.nowMillis());
            case DISCONNECTED -> false;
            case ELSEWHERE ->
                timer.heardSinceOutage() && hadPingedBy(timer, event.stoppedMillis() - event.reportMillis());
        };
        return isOnSchedule ? restarted(timer, Math.max(timer.startMillis(), event.stoppedMillis())) : timer;
    }

    /** Whether no ping was overdue at that time. Idle clients ping after a third or two fifths of their timeout. */
    static boolean hadPingedBy(SessionTimer timer, long millis) {
        return millis - timer.startMillis() <= timer.timeoutMillis() / 2;
    }

    /** Rules E5 and E7. */
    private static SessionTimer resumed(SessionTimer timer, Resumed event) {
        int timeoutMillis = timer.timeoutMillis();
        long startMillis = Math.min(event.nowMillis(), timer.startMillis() + event.outageMillis());
        if (timer.heardSinceOutage()) {
            long reconnectMillis = Math.min(RECONNECT_MILLIS_MIN + event.outageMillis(), RECONNECT_MILLIS_MAX);
            long leftMillis = Math.min(timeoutMillis, reconnectMillis);
            startMillis = Math.max(startMillis, event.nowMillis() + leftMillis - timeoutMillis);
        }
        return new SessionTimer(timeoutMillis, startMillis, false, timer.takesSilence());
    }

    /** Rule E8. What a client had sent before it hung up was read after the pause, and proves nothing. */
    private static SessionTimer paused(SessionTimer timer, Client client, PauseCounted pause) {
        if (client == Client.CONNECTED || client == Client.KEPT_WAITING) {
            return timer;
        }
        if (client == Client.DISCONNECTED && pause.minMillis() >= timer.timeoutMillis()) {
            return timer.startedAt(pause.endMillis() - timer.timeoutMillis() - pause.tickMillis());
        }
        boolean isOlder = timer.startMillis() < pause.endMillis();
        return isOlder ? timer.startedAt(timer.startMillis() - pause.leftOutMillis()) : timer;
    }

    /** Rule E9: whether to wait a tick, so that a server that held the marker up can read its clients' handshakes. */
    static boolean isSlowMarker(long tookMillis) {
        return tookMillis > MARKER_MILLIS_MAX;
    }

    /**
     * Rule E9, for a session whose marker has come back.
     *
     * @param isDue whether it is still due, and the timers run
     * @param wasDisturbed whether a view began, or this process was paused, around the marker
     * @param wasDoubted whether an earlier marker has left it in doubt, and its timer has not moved since
     */
    static Verdict verdict(boolean isDue, boolean wasDisturbed, boolean wasDoubted) {
        if (!isDue) {
            return Verdict.LIVES;
        }
        return wasDisturbed && !wasDoubted ? Verdict.IN_DOUBT : Verdict.EXPIRES;
    }
}
