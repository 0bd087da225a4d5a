package org.lockstep.replica.space;

import static org.lockstep.replica.space.DiskPlan.NEVER;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.space.Allowance.Floor;
import org.lockstep.replica.space.DiskFacts.Place;
import org.lockstep.replica.space.DiskFacts.Replacement;
import org.lockstep.replica.space.DiskFacts.Service;
import org.lockstep.replica.space.DiskFacts.View;
import org.lockstep.replica.space.DiskFacts.Vote;
import org.lockstep.replica.space.DiskPlan.Announcement;
import org.lockstep.replica.space.DiskPlan.Limit;
import org.lockstep.replica.space.DiskPlan.Recovery;

/**
 * The low-disk rules of docs/internals/storage.md, as pure functions.
 *
 * <p>Safety does not depend on any of them, because a server may always ask to leave, and may always fall behind.
 */
@NullMarked
final class LowDiskRules {
    /** Disks that the data fills alike differ by less. */
    private static final int AMPLE_RESERVES = 3;
    /** A member that has not been let go by then has no replacement after all. */
    private static final long LEAVE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** By then, restarted voters have announced their sizes, and have usually formed a view if they can. */
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** A write takes space in the log, and again in the state. */
    private static final int COPIES = 2;

    /** Whether writes wait for this server to join the view. */
    private enum Need {
        NONE,
        /** They may, or only this server's links are broken. */
        NEEDED,
        /** They do, and it has stopped following before. */
        AWAITED
    }

    private LowDiskRules() {}

    static DiskPlan decide(DiskPlan before, DiskFacts facts) {
        FreeSpace space = facts.space();
        Need need = need(before, facts);
        Limit limit = limit(before, facts);
        Allowance allowance = allowance(before.limit(), limit, need, facts);
        long neededBytes = neededBytes(allowance, space, facts.missed());
        long shortfallBytes = neededBytes - allowance.availableBytes(space);
        boolean fileSuffices = shortfallBytes <= space.releasableBytes();
        Recovery recovery = stops(before.recovery(), need, facts, neededBytes, shortfallBytes)
                ? stopped(need, fileSuffices)
                : following(before.recovery(), facts);
        boolean hasNoView =
                facts.vote() == Vote.HEARS_MAJORITY && facts.others().view() == View.NO_MEMBER;
        return new DiskPlan(
                announcement(before.announcement(), space),
                limit,
                allowance,
                recovery,
                reserveFile(recovery, need == Need.AWAITED && fileSuffices, facts),
                shortfallBytes,
                since(limit.isLeaving(), before.leavingSinceNanos(), facts),
                since(hasNoView && recovery != Recovery.NONE, before.noViewSinceNanos(), facts));
    }

    private static Need need(DiskPlan before, DiskFacts facts) {
        View view = facts.others().view();
        if (facts.vote() == Vote.NONE || view == View.WORKS) {
            return Need.NONE;
        }
        boolean writesWait = view == View.STALLED
                || view == View.NO_MEMBER && hasLasted(before.noViewSinceNanos(), RESTART_NANOS, facts);
        boolean isAwaited = writesWait && facts.vote() == Vote.HEARS_MAJORITY && before.recovery() != Recovery.NONE;
        return isAwaited ? Need.AWAITED : Need.NEEDED;
    }

    /** Rule S1. */
    private static Announcement announcement(Announcement before, FreeSpace space) {
        if (space.isLow()) {
            return Announcement.LOW;
        }
        int reserves = before == Announcement.AMPLE ? AMPLE_RESERVES : AMPLE_RESERVES + 1;
        return space.hasReserves(reserves) && !space.checkpointsFail() ? Announcement.AMPLE : Announcement.LIMITED;
    }

    private static Limit limit(DiskPlan before, DiskFacts facts) {
        if (!facts.space().isLow()) {
            return Limit.NOT_LOW; // rule S2
        }
        // A member's absence is usually short, so a server that had stepped out first spends half of its reserve.
        boolean mayStandIn = before.limit().isLowWithoutLimit()
                && facts.space().hasHalfOfReserve()
                && facts.others().membersAreAmple();
        if (!isDispensable(facts, mayStandIn && !before.limit().isLeaving())) {
            return mayStandIn ? Limit.STANDS_IN : Limit.LIMITS_ALL; // rules S3 and S4
        }
        if (!facts.isMember()) {
            return Limit.STEPPED_OUT; // rule S5
        }
        // A member keeps its limit until it has left, because its successor may fail to join.
        boolean isKeptIn =
                before.limit().limitsAll() || hasLasted(before.leavingSinceNanos(), LEAVE_TIMEOUT_NANOS, facts);
        return isKeptIn && !mayStandIn ? Limit.LEAVING_WITH_LIMIT : Limit.LEAVING; // rules S6 and S7
    }

    /** @param canWait standing in costs nothing, which is better than two view changes for each relapse of another */
    private static boolean isDispensable(DiskFacts facts, boolean canWait) {
        Replacement replacement = facts.others().replacement();
        boolean isReplaceable = replacement == Replacement.READY || replacement == Replacement.RELAPSED && !canWait;
        return isReplaceable || facts.vote() == Vote.NONE && !facts.isMember();
    }

    private static Allowance allowance(Limit before, Limit limit, Need need, DiskFacts facts) {
        FreeSpace space = facts.space();
        boolean isOutside = !facts.isMember();
        boolean limitsOthers = limit.limitsAll() || before.limitsAll() || facts.isLiftingLimit();
        boolean isGrowthRefused =
                limitsOthers && facts.serves() || facts.others().anyIsLow();
        // Rules S8 and S9. While growth is refused, the log brings the deletes that free space.
        boolean usesLastQuarter = isOutside && need != Need.NONE || space.isLow() && isGrowthRefused;
        boolean isLastResort = isOutside && need == Need.AWAITED; // rule S10
        // Rule S11. The sizes are estimates, so they guard only the reserve and its file. Other space is worth a try.
        boolean checksGrowth = isOutside && space.livesOffReserve() || isLastResort;
        return new Allowance(
                usesLastQuarter ? Floor.VOTE : Floor.QUARTER_OF_RESERVE,
                isLastResort,
                checksGrowth ? facts.missed().growthBytes() : 0);
    }

    private static boolean stops(Recovery before, Need need, DiskFacts facts, long neededBytes, long shortfallBytes) {
        if (facts.isMember() || facts.place() == Place.COPYING_STATE && !before.isStopped()) {
            return false; // rule S12: a copy fills the disk only for a while, and checks the space itself
        }
        if (before.isStopped() && facts.space().isLow() && need == Need.NONE) {
            return true; // rule S13, or it would take clients and drop them again with each bit of freed space
        }
        return shortfallBytes > 0 && (neededBytes > 0 || facts.others().view() != View.NO_MEMBER); // rule S14
    }

    /** Rule S15. */
    private static Recovery stopped(Need need, boolean fileSuffices) {
        return switch (need) {
            case NONE -> Recovery.STOPPED;
            case NEEDED -> Recovery.STOPPED_BUT_NEEDED;
            case AWAITED -> fileSuffices ? Recovery.STOPPED_BUT_NEEDED : Recovery.BLOCKS_WRITES;
        };
    }

    /** Rule S16. */
    private static Recovery following(Recovery before, DiskFacts facts) {
        boolean hasRecovered = facts.serves() && !facts.space().isLow();
        return before == Recovery.NONE || hasRecovered ? Recovery.NONE : Recovery.RESUMED;
    }

    private static ReserveFileUse reserveFile(Recovery recovery, boolean letsWritesResume, DiskFacts facts) {
        if (recovery != Recovery.NONE && (letsWritesResume || facts.isMember())) {
            return ReserveFileUse.RELEASE; // rules S17 and S18
        }
        // Rule S19. Until the base is applied, the state may still need the space.
        return facts.service() == Service.SERVING ? ReserveFileUse.GROW : ReserveFileUse.KEEP;
    }

    /** The least that catching up is known to need. */
    private static long neededBytes(Allowance allowance, FreeSpace space, Missed missed) {
        if (missed.refusal() instanceof Missed.Feed feed) {
            return Math.max(allowance.growthBytes(), COPIES * feed.bytes());
        }
        return baseBytes((Missed.Base) missed.refusal(), allowance, space, missed);
    }

    /**
     * Rule S20.
     *
     * @param bytes the feed, and any earlier ones that the measurement may not show
     * @param unwrittenBytes what still waits for the log
     */
    static boolean fitsFeed(long bytes, long unwrittenBytes, Allowance allowance, FreeSpace space) {
        return COPIES * bytes + unwrittenBytes <= allowance.availableBytes(space);
    }

    /** Rules S21 and S22. None of a base is applied before its view has begun, so the space for that must be left. */
    static long baseBytes(Missed.Base base, Allowance allowance, FreeSpace space, Missed missed) {
        long applyBytes = allowance.isLastResort() ? base.peakBytes() - space.stateOnlyBytes() : base.bytes();
        long stateBytes = Math.max(0, Math.max(applyBytes, missed.growthBytes()));
        // All of the log's file may be free, or may hold some of the base already.
        long logBytes = Math.max(base.logBytes(), missed.dataBytes() - space.logFileBytes());
        return space.bytesFor(logBytes, stateBytes);
    }

    /** Rule S23. */
    static boolean mayFetchBase(Allowance allowance, FreeSpace space, Missed missed) {
        long availableBytes = allowance.availableBytes(space);
        // Asking takes no more space than a vote, and shows whether releasing the reserve file would be in vain.
        boolean isMeasured = missed.refusal() instanceof Missed.Base;
        long creditBytes = !isMeasured && availableBytes >= 0 ? space.releasableBytes() : 0;
        long neededBytes = neededBytes(allowance, space, missed);
        return neededBytes == 0 || neededBytes <= availableBytes + creditBytes;
    }

    private static long since(boolean holds, long sinceNanos, DiskFacts facts) {
        if (!holds) {
            return NEVER;
        }
        return sinceNanos == NEVER ? facts.nowNanos() : sinceNanos;
    }

    private static boolean hasLasted(long sinceNanos, long nanos, DiskFacts facts) {
        return sinceNanos != NEVER && facts.nowNanos() - sinceNanos > nanos;
    }
}
