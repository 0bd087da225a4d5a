package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;

/**
 * The timer of one session at one server. Times are those of {@code FrontendClock.nowMillis}.
 *
 * @param startMillis the timeout counts from here: the last sign of life, unless a rule has moved it
 * @param heardSinceOutage whether its client has given a sign of life since an outage last gave it time to reconnect
 * @param takesSilence whether it was an orphan when this server joined the view, and has been silent since
 */
@NullMarked
record SessionTimer(int timeoutMillis, long startMillis, boolean heardSinceOutage, boolean takesSilence) {
    SessionTimer startedAt(long millis) {
        return new SessionTimer(timeoutMillis, millis, heardSinceOutage, takesSilence);
    }
}
