package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;

/**
 * All that {@link LowDiskRules} knows about one moment.
 *
 * @param isLiftingLimit whether the others have yet to learn that this server limits them no longer
 */
@NullMarked
record DiskFacts(
        long nowNanos,
        FreeSpace space,
        Place place,
        Service service,
        Vote vote,
        Others others,
        Missed missed,
        boolean isLiftingLimit) {

    enum Place {
        MEMBER,
        /** Outside the view, and receiving a copy of a state. */
        COPYING_STATE,
        OUTSIDE
    }

    enum Service {
        NONE,
        /** The core serves, but the base of its view is not applied yet. */
        APPLYING_BASE,
        SERVING
    }

    enum Vote {
        /** An observer or a guest. */
        NONE,
        /** A voter that hears no majority. The broken links may be its own. */
        CUT_OFF,
        HEARS_MAJORITY
    }

    /**
     * @param membersAreAmple whether the view has other members, and all of them have ample space
     * @param anyIsLow whether another member announces a low disk, or any other server limits all
     */
    record Others(View view, Replacement replacement, boolean membersAreAmple, boolean anyIsLow) {}

    /** What this server hears of the other members. */
    enum View {
        WORKS,
        /** One of them reports that no write can commit. */
        STALLED,
        /** It hears fewer than {@code minView}. */
        TOO_FEW_MEMBERS,
        NO_MEMBER
    }

    /** Whether other servers with ample space are a majority of the voters, and at least {@code minView}. */
    enum Replacement {
        NONE,
        /** Only if standbys count that have failed again and again. */
        RELAPSED,
        READY
    }

    boolean isMember() {
        return place == Place.MEMBER;
    }

    boolean serves() {
        return service != Service.NONE;
    }
}
