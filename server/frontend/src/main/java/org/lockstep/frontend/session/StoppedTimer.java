package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.sessions.SessionOwner;

/** The timer of one of this process's own clients, kept while the server has no view. */
@NullMarked
record StoppedTimer(LocalSession session, SessionOwner owner, long stoppedMillis) {
    /** Continues in {@code next}, unless the client has reconnected meanwhile. */
    void resumeIn(LocalSession next, SessionOwner currentOwner, long nowMillis) {
        if (next.attach == session.attach && currentOwner.equals(owner)) {
            next.clientAddress = session.clientAddress;
            SessionTimer timer = session.timer();
            next.setTimer(new SessionTimer(
                    timer.timeoutMillis(),
                    timer.startMillis(),
                    timer.heardSinceOutage(),
                    next.timer().takesSilence()));
            next.apply(new TimerEvent.Resumed(Math.max(0, nowMillis - stoppedMillis), nowMillis));
        }
    }
}
