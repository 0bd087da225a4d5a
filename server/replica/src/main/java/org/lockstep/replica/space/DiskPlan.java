package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/**
 * What a server does about its disk until the next tick. It is all that {@link LowDiskRules} remembers.
 *
 * @param shortfallBytes what catching up needs beyond the allowance; not positive if it fits
 * @param leavingSinceNanos since when this member has asked to leave, or {@link #NEVER}
 * @param noViewSinceNanos since when this recovering voter has heard a majority but no member, or {@link #NEVER}
 */
@NullMarked
record DiskPlan(
        Announcement announcement,
        Limit limit,
        Allowance allowance,
        Recovery recovery,
        ReserveFileUse reserveFile,
        long shortfallBytes,
        long leavingSinceNanos,
        long noViewSinceNanos) {
    static final long NEVER = Long.MIN_VALUE;
    static final DiskPlan INITIAL = new DiskPlan(
            Announcement.AMPLE, Limit.NOT_LOW, Allowance.USUAL, Recovery.NONE, ReserveFileUse.KEEP, 0, NEVER, NEVER);

    /** What the other servers are told about this disk. */
    enum Announcement {
        AMPLE("ample"),
        LIMITED("limited"),
        LOW("low");

        final String text;

        Announcement(String text) {
            this.text = text;
        }
    }

    /** Whether a low disk is this server's problem or the ensemble's. */
    enum Limit {
        NOT_LOW,
        /** Stays outside the view, and limits nobody. */
        STEPPED_OUT,
        /** Asks to leave the view, and limits nobody. */
        LEAVING,
        /** Asks to leave the view, and all servers refuse growth until it has left. */
        LEAVING_WITH_LIMIT,
        /** Takes part because a member is missing, and limits nobody yet. */
        STANDS_IN,
        /** Takes part, and all servers refuse growth. */
        LIMITS_ALL;

        boolean limitsAll() {
            return this == LIMITS_ALL || this == LEAVING_WITH_LIMIT;
        }

        boolean isLowWithoutLimit() {
            return this != NOT_LOW && !limitsAll();
        }

        boolean isLeaving() {
            return this == LEAVING || this == LEAVING_WITH_LIMIT;
        }

        boolean avoidsView() {
            return this == STEPPED_OUT || isLeaving();
        }
    }

    /** From when a server stops following the log until it has space and serves again. */
    enum Recovery {
        NONE,
        /** Stores nothing, except for a state that is smaller than its own. */
        STOPPED,
        /** Stores nothing, although writes may be waiting for it. */
        STOPPED_BUT_NEEDED,
        /** Stores nothing, writes wait for it, and its reserve file would not be enough. */
        BLOCKS_WRITES,
        /** Follows the log again. */
        RESUMED;

        boolean isStopped() {
            return this != NONE && this != RESUMED;
        }
    }
}
