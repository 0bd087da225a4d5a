package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;

/** What can move a {@link SessionTimer}. {@link ExpiryRules#next} says how. */
@NullMarked
sealed interface TimerEvent {
    /** Another server reports or renews the session. */
    record Heard(long nowMillis) implements TimerEvent {}

    /** The timer is about to stop, or to be judged. */
    record Checked(long nowMillis) implements TimerEvent {}

    /** An older member has had no sign of life since then. */
    record SilenceReported(long sinceMillis) implements TimerEvent {}

    /**
     * This server is cut off, or drops its clients.
     *
     * @param stoppedMillis when the timers stopped, which may have been earlier
     * @param reportMillis the time between two reports of a server outside the view
     */
    record CutOff(long stoppedMillis, long nowMillis, long reportMillis) implements TimerEvent {}

    /** The timers run again. */
    record Resumed(long outageMillis, long nowMillis) implements TimerEvent {}

    /** The clock was set back, to leave out a pause of this process. */
    record PauseLeftOut(long nowMillis) implements TimerEvent {}

    /**
     * The sockets have been read after a pause that kept no client out.
     *
     * @param minMillis the least that it lasted
     */
    record PauseCounted(long endMillis, long minMillis, long leftOutMillis, long tickMillis) implements TimerEvent {}
}
