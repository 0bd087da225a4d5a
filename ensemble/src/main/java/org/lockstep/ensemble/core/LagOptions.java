package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/**
 * When members are moved to standby. These options affect only speed, so servers may differ in them.
 *
 * @param timeoutNanos how long a member may hold back commits; {@link #MEASURED}, or {@link #DISABLED}
 * @param pinned this server stays out of the view unless there would be none without it
 */
@NullMarked
public record LagOptions(long timeoutNanos, boolean pinned) {
    /** The timeout follows the delays that healthy members cause. */
    public static final long MEASURED = -1;

    /** A member leaves only after the failure timeout or the slow timeout. */
    public static final long DISABLED = 0;

    public static final LagOptions AUTO = new LagOptions(MEASURED, false);
    public static final LagOptions OFF = new LagOptions(DISABLED, false);

    public boolean isEnabled() {
        return timeoutNanos != DISABLED;
    }
}
