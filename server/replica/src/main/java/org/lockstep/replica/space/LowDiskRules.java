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
import org.lockstep.replica.space.Missed.Refusal;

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

    private LowDiskRules() {}

    static DiskPlan decide(DiskPlan before, DiskFacts facts) {
        FreeSpace space = facts.space();
        Limit limit = limit(before, facts);
        Allowance allowance = allowance(before, limit, facts);
        long neededBytes = neededBytes(allowance, space, facts.missed());
        long shortfallBytes = neededBytes - allowance.availableBytes(space);
        boolean stops = stops(before.recovery(), facts, neededBytes, shortfallBytes);
        boolean recovers = stops || before.recovery() != Recovery.NONE && (space.isLow() || !facts.serves());
        boolean hasNoView = recovers
                && facts.vote() == Vote.HEARS_MAJORITY
                && facts.others().view() == View.NO_MEMBER;
        long noViewSinceNanos = since(hasNoView, before.noViewSinceNanos(), facts);
        boolean writesWait = recovers && isCertainlyNeeded(noViewSinceNanos, facts);
        boolean fileSuffices = shortfallBytes <= space.releasableBytes();
        Recovery resumed = recovers ? Recovery.RESUMED : Recovery.NONE; // rule S16
        Recovery recovery = stops ? stopped(writesWait && !fileSuffices, facts) : resumed;
        return new DiskPlan(
                announcement(before.announcement(), space),
                limit,
                allowance,
                recovery,
                reserveFile(recovery, writesWait && fileSuffices, facts),
                shortfallBytes,
                since(limit.isLeaving(), before.leavingSinceNanos(), facts),
                noViewSinceNanos);
    }

    /** Rule S1. */
    private static Announcement announcement(Announcement before, FreeSpace space) {
        if (space.isLow()) {
            return Announcement.LOW;
        }
        int reserves = before == Announcement.AMPLE ? AMPLE_RESERVES : AMPLE_RESERVES + 1;
        return space.hasReserves(reserves) ? Announcement.AMPLE : Announcement.LIMITED;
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

    private static Allowance allowance(DiskPlan before, Limit limit, DiskFacts facts) {
        FreeSpace space = facts.space();
        boolean isOutside = !facts.isMember();
        boolean limitsOthers = limit.limitsAll() || before.limit().limitsAll() || facts.isLiftingLimit();
        boolean isGrowthRefused =
                limitsOthers && facts.serves() || facts.others().anyIsLow();
        // Rules S8 and S9. While growth is refused, the log brings the deletes that free space.
        boolean usesLastQuarter = isOutside && isNeeded(facts) || space.isLow() && isGrowthRefused;
        // Rule S10
        boolean isLastResort = isOutside
                && before.recovery() != Recovery.NONE
                && !space.isLow()
                && isCertainlyNeeded(before.noViewSinceNanos(), facts);
        // Rule S11. The sizes are estimates, so they guard only the reserve and its file. Other space is worth a try.
        boolean checksGrowth = isOutside && space.livesOffReserve() || isLastResort;
        return new Allowance(
                usesLastQuarter ? Floor.VOTE : Floor.QUARTER_OF_RESERVE,
                isLastResort,
                checksGrowth ? facts.missed().growthBytes() : 0);
    }

    /** The least that catching up is known to need. */
    static long neededBytes(Allowance allowance, FreeSpace space, Missed missed) {
        Refusal refusal = missed.refusal();
        boolean isStillRefused = refusal.wasLastResort() || !allowance.isLastResort();
        long bytes = Math.max(allowance.growthBytes(), isStillRefused ? refusal.bytes() : 0);
        return refusal.isBase() ? Math.max(bytes, leastBaseBytes(space, missed)) : bytes;
    }

    /** Rule S23. */
    static boolean mayFetchBase(Allowance allowance, FreeSpace space, Missed missed) {
        long availableBytes = allowance.availableBytes(space);
        // Asking takes no more space than a vote, and shows whether releasing the reserve file would be in vain.
        long creditBytes = !missed.refusal().isBase() && availableBytes >= 0 ? space.releasableBytes() : 0;
        long neededBytes = neededBytes(allowance, space, missed);
        return neededBytes == 0 || neededBytes <= availableBytes + creditBytes;
    }

    /** Rule S22. All of the log's file may be free, or may hold some of it already. */
    static long leastBaseBytes(FreeSpace space, Missed missed) {
        long logBytes = Math.max(0, missed.dataBytes() - space.logFileBytes());
        return space.isOneDisk() ? logBytes + missed.growthBytes() : Math.max(0, logBytes - space.logOnlyBytes());
    }

    private static boolean stops(Recovery before, DiskFacts facts, long neededBytes, long shortfallBytes) {
        if (facts.isMember() || facts.place() == Place.COPYING_STATE && !before.isStopped()) {
            return false; // rule S12: a copy fills the disk only for a while, and checks the space itself
        }
        if (before.isStopped() && facts.space().isLow() && !isNeeded(facts)) {
            return true; // rule S13, or it would take clients and drop them again with each bit of freed space
        }
        return shortfallBytes > 0 && (neededBytes > 0 || facts.others().view() != View.NO_MEMBER); // rule S14
    }

    /** Rule S15. */
    private static Recovery stopped(boolean blocksWrites, DiskFacts facts) {
        if (blocksWrites) {
            return Recovery.BLOCKS_WRITES;
        }
        return isNeeded(facts) ? Recovery.STOPPED_BUT_NEEDED : Recovery.STOPPED;
    }

    private static ReserveFileUse reserveFile(Recovery recovery, boolean letsWritesResume, DiskFacts facts) {
        if (letsWritesResume || recovery != Recovery.NONE && facts.isMember()) {
            return ReserveFileUse.RELEASE; // rules S17 and S18
        }
        // Rule S19. Until the base is applied, the state may still need the space.
        return facts.service() == Service.SERVING ? ReserveFileUse.GROW : ReserveFileUse.KEEP;
    }

    private static boolean isNeeded(DiskFacts facts) {
        return facts.vote() != Vote.NONE && facts.others().view() != View.WORKS;
    }

    private static boolean isCertainlyNeeded(long noViewSinceNanos, DiskFacts facts) {
        return facts.vote() == Vote.HEARS_MAJORITY
                && (facts.others().view() == View.STALLED || hasLasted(noViewSinceNanos, RESTART_NANOS, facts));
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
