package org.lockstep.replica.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.replica.space.DiskFacts.Others;
import org.lockstep.replica.space.DiskFacts.Place;
import org.lockstep.replica.space.DiskFacts.Replacement;
import org.lockstep.replica.space.DiskFacts.Service;
import org.lockstep.replica.space.DiskFacts.View;
import org.lockstep.replica.space.DiskFacts.Vote;
import org.lockstep.replica.space.DiskPlan.Announcement;
import org.lockstep.replica.space.DiskPlan.Limit;
import org.lockstep.replica.space.DiskPlan.Recovery;
import org.lockstep.replica.space.Missed.Refusal;
import org.lockstep.state.sessions.DiskLevel;

/** A case for each rule of docs/internals/storage.md. Each test begins with a healthy member of a healthy view. */
@NullMarked
class LowDiskRulesTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;
    private static final long RESERVE = 64 * MIB;
    private static final long LOW = RESERVE - 1;
    private static final long VOTE_BYTES = 4 * MIB;
    private static final long RELEASABLE = 96 * MIB;

    private DiskPlan plan = DiskPlan.INITIAL;
    private long nowNanos;
    private long freeBytes = 10 * RESERVE;
    private long releasedBytes;
    private long logFileBytes;
    private long stateOnlyBytes;
    private long logOnlyBytes;
    private boolean isOneDisk = true;
    private boolean isCritical;
    private boolean checkpointsFail;
    private Place place = Place.MEMBER;
    private Service service = Service.SERVING;
    private Vote vote = Vote.HEARS_MAJORITY;
    private View view = View.WORKS;
    private Replacement replacement = Replacement.READY;
    private boolean membersAreAmple = true;
    private boolean anyIsLow;
    private boolean isLiftingLimit;
    private Missed missed = Missed.NOTHING;

    @Test
    void s1ADiskThatWasNotAmpleMustRegainOneMoreReserve() {
        assertEquals(Announcement.AMPLE, withFree(3 * RESERVE).announcement());
        assertEquals(Announcement.LIMITED, withFree(3 * RESERVE - 1).announcement());
        assertEquals(Announcement.LIMITED, withFree(RESERVE).announcement());
        assertEquals(Announcement.LOW, withFree(LOW).announcement());
        assertEquals(Announcement.LIMITED, withFree(4 * RESERVE - 1).announcement());
        assertEquals(Announcement.AMPLE, withFree(4 * RESERVE).announcement());
    }

    @Test
    void s1ADiskThatRefusesCheckpointsIsNotAmpleButLimitsNobodyYet() {
        checkpointsFail = true;
        assertEquals(Announcement.LIMITED, tick().announcement());
        assertEquals(Limit.NOT_LOW, tick().limit());
    }

    @Test
    void s2TheLimitEndsWithTheShortage() {
        replacement = Replacement.NONE;
        assertEquals(Limit.LIMITS_ALL, withFree(LOW).limit());
        assertEquals(Limit.NOT_LOW, withFree(RESERVE).limit());
    }

    @Test
    void s3AServerThatHadSteppedOutStandsInOnHalfOfItsReserve() {
        standIn();
        assertEquals(Limit.STANDS_IN, withFree(RESERVE / 2).limit());
        assertEquals(Limit.LIMITS_ALL, withFree(RESERVE / 2 - 1).limit());
        assertEquals(Limit.LIMITS_ALL, withFree(LOW).limit());
    }

    @Test
    void s3ItHandsOverToARelapsedServerOnlyWhenThatHalfIsSpent() {
        standIn();
        replacement = Replacement.RELAPSED;
        assertEquals(Limit.STANDS_IN, withFree(RESERVE / 2).limit());
        assertEquals(Limit.LEAVING, withFree(RESERVE / 2 - 1).limit());
        assertEquals(Limit.LEAVING, withFree(LOW).limit());
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void s4NobodyStandsInOnACriticalDiskOrBesideAFullMember(boolean critical, boolean ample) {
        standIn();
        isCritical = critical;
        membersAreAmple = ample;
        assertEquals(Limit.LIMITS_ALL, tick().limit());
    }

    @ParameterizedTest
    @CsvSource({
        "HEARS_MAJORITY, READY, STEPPED_OUT",
        "HEARS_MAJORITY, RELAPSED, STEPPED_OUT",
        "HEARS_MAJORITY, NONE, LIMITS_ALL",
        "CUT_OFF, NONE, LIMITS_ALL",
        "NONE, NONE, STEPPED_OUT"
    })
    void s5ADispensableServerStaysOutside(Vote ownVote, Replacement others, Limit expected) {
        place = Place.OUTSIDE;
        vote = ownVote;
        replacement = others;
        assertEquals(expected, withFree(LOW).limit());
    }

    @Test
    void s6AMemberKeepsItsLimitUntilItHasLeft() {
        replacement = Replacement.NONE;
        withFree(LOW);
        replacement = Replacement.READY;
        assertEquals(Limit.LEAVING_WITH_LIMIT, tick().limit());
        place = Place.OUTSIDE;
        assertEquals(Limit.STEPPED_OUT, tick().limit());
    }

    @ParameterizedTest
    @CsvSource({"-1, LEAVING_WITH_LIMIT", "0, LEAVING"})
    void s7AMemberHasTenSecondsToLeaveUnlessItMayStandIn(long beyondHalf, Limit expected) {
        assertEquals(Limit.LEAVING, withFree(RESERVE / 2 + beyondHalf).limit());
        assertEquals(Limit.LEAVING, after(10 * SECOND).limit());
        assertEquals(expected, after(1).limit());
    }

    @ParameterizedTest
    @CsvSource({
        "HEARS_MAJORITY, WORKS, 16",
        "HEARS_MAJORITY, STALLED, 4",
        "HEARS_MAJORITY, TOO_FEW_MEMBERS, 4",
        "CUT_OFF, NO_MEMBER, 4",
        "NONE, STALLED, 16"
    })
    void s8AndS9OnlyANeededVoterUsesTheLastQuarter(Vote ownVote, View heard, long floorMebibytes) {
        place = Place.OUTSIDE;
        vote = ownVote;
        view = heard;
        assertEquals(floorMebibytes * MIB, floorBytes());
    }

    @Test
    void s8SoDoesALowServerUntilTheOthersAcceptGrowthAgain() {
        replacement = Replacement.NONE;
        withFree(LOW);
        replacement = Replacement.READY;
        place = Place.OUTSIDE;
        assertEquals(VOTE_BYTES, floorBytes());
        isLiftingLimit = true;
        assertEquals(VOTE_BYTES, floorBytes());
        isLiftingLimit = false;
        assertEquals(RESERVE / 4, floorBytes());
        anyIsLow = true;
        assertEquals(VOTE_BYTES, floorBytes());
        freeBytes = RESERVE;
        assertEquals(RESERVE / 4, floorBytes());
    }

    @Test
    void s10AStoppedVoterIsTheLastResortAfterThreeSecondsWithoutAView() {
        view = View.NO_MEMBER;
        stopFor(20 * RESERVE);
        assertFalse(after(3 * SECOND).allowance().isLastResort());
        assertTrue(after(1).allowance().isLastResort());
        vote = Vote.CUT_OFF;
        assertFalse(tick().allowance().isLastResort());
        vote = Vote.HEARS_MAJORITY;
        assertFalse(tick().allowance().isLastResort());
        view = View.STALLED;
        assertTrue(tick().allowance().isLastResort());
        assertTrue(withFree(LOW).allowance().isLastResort());
    }

    @Test
    void s11AnnouncedGrowthCountsOnceTheReserveOrItsFileIsAtStake() {
        place = Place.OUTSIDE;
        missed = new Missed(20 * RESERVE, 0, Refusal.NONE);
        releasedBytes = RELEASABLE;
        assertEquals(Recovery.NONE, withFree(RESERVE + RELEASABLE).recovery());
        assertEquals(Recovery.STOPPED, withFree(RESERVE + RELEASABLE - 1).recovery());
    }

    @Test
    void s12NeitherAMemberNorACopyIsStopped() {
        assertEquals(Recovery.NONE, withFree(0).recovery());
        place = Place.COPYING_STATE;
        assertEquals(Recovery.NONE, tick().recovery());
        place = Place.OUTSIDE;
        assertEquals(Recovery.STOPPED, tick().recovery());
        place = Place.COPYING_STATE;
        assertEquals(Recovery.STOPPED, tick().recovery());
    }

    @Test
    void s13AStoppedServerWaitsUntilItIsNotLowOrIsNeeded() {
        place = Place.OUTSIDE;
        withFree(0);
        assertEquals(Recovery.STOPPED, withFree(LOW).recovery());
        view = View.TOO_FEW_MEMBERS;
        assertEquals(Recovery.RESUMED, tick().recovery());
    }

    @Test
    void s14AServerStopsAtTheFirstByteThatDoesNotFit() {
        place = Place.OUTSIDE;
        missed = new Missed(MIB, 0, Refusal.NONE);
        assertEquals(Recovery.NONE, withFree(RESERVE / 4 + MIB).recovery());
        assertEquals(Recovery.STOPPED, withFree(RESERVE / 4 + MIB - 1).recovery());
    }

    @Test
    void s14AFullDiskAloneStopsNoServerThatHearsNoMember() {
        place = Place.OUTSIDE;
        view = View.NO_MEMBER;
        assertEquals(Recovery.NONE, withFree(0).recovery());
        missed = new Missed(1, 0, Refusal.NONE);
        assertEquals(Recovery.STOPPED_BUT_NEEDED, tick().recovery());
    }

    @ParameterizedTest
    @CsvSource({
        "HEARS_MAJORITY, WORKS, 0, STOPPED, KEEP",
        "HEARS_MAJORITY, TOO_FEW_MEMBERS, 0, STOPPED_BUT_NEEDED, KEEP",
        "CUT_OFF, STALLED, 0, STOPPED_BUT_NEEDED, KEEP",
        "HEARS_MAJORITY, STALLED, 0, STOPPED_BUT_NEEDED, RELEASE",
        "HEARS_MAJORITY, STALLED, 2, BLOCKS_WRITES, KEEP"
    })
    void s15AndS17TheReserveFileIsReleasedOnlyIfWritesThenResume(
            Vote ownVote, View heard, long excessBytes, Recovery recovery, ReserveFileUse use) {
        freeBytes = RESERVE / 2;
        stopFor(freeBytes - VOTE_BYTES + RELEASABLE + excessBytes);
        vote = ownVote;
        view = heard;
        assertEquals(recovery, tick().recovery());
        assertEquals(use, plan.reserveFile());
    }

    @Test
    void s16AndS18RecoveryEndsWhenTheServerServesAndHasSpace() {
        stopFor(20 * RESERVE);
        missed = Missed.NOTHING;
        assertEquals(Recovery.RESUMED, tick().recovery());
        assertEquals(ReserveFileUse.KEEP, plan.reserveFile());
        place = Place.MEMBER;
        service = Service.SERVING;
        assertEquals(Recovery.RESUMED, withFree(LOW).recovery());
        assertEquals(ReserveFileUse.RELEASE, plan.reserveFile());
        assertEquals(Recovery.NONE, withFree(RESERVE).recovery());
        assertEquals(ReserveFileUse.GROW, plan.reserveFile());
    }

    @ParameterizedTest
    @CsvSource({"NONE, KEEP", "APPLYING_BASE, KEEP", "SERVING, GROW"})
    void s19TheReserveFileGrowsOnlyOnceTheBaseIsApplied(Service now, ReserveFileUse expected) {
        service = now;
        assertEquals(expected, tick().reserveFile());
    }

    @Test
    void s20AFeedCountsTwice() {
        freeBytes = RESERVE / 4 + 25;
        assertTrue(LowDiskRules.fitsFeed(10, 5, Allowance.USUAL, space()));
        assertFalse(LowDiskRules.fitsFeed(10, 6, Allowance.USUAL, space()));
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 0, 170", "false, 101, 0, 171", "true, 0, 0, 80", "true, 11, 0, 81", "true, 0, 4, 76"})
    void s21OnlyTheLastResortCountsABaseByItsPeak(boolean isLastResort, long growth, long stateOnly, long expected) {
        stateOnlyBytes = stateOnly;
        missed = new Missed(growth, 0, Refusal.NONE);
        assertEquals(expected, baseBytes(new Missed.Base(100, 70, 10), isLastResort));
    }

    @Test
    void s21AVoterResumesOrNamesWhatTheWholeBaseLacks() {
        long queueBytes = 250 * MIB;
        freeBytes = queueBytes + MIB + VOTE_BYTES;
        place = Place.OUTSIDE;
        service = Service.NONE;
        view = View.STALLED;
        missed = new Missed(0, 0, new Missed.Base(queueBytes, queueBytes, MIB));
        assertEquals(Recovery.STOPPED_BUT_NEEDED, tick().recovery());
        assertEquals(Recovery.RESUMED, tick().recovery());
        assertEquals(Recovery.BLOCKS_WRITES, withFree(freeBytes - 200 * MIB).recovery());
        assertEquals(200 * MIB, plan.shortfallBytes());
    }

    @ParameterizedTest
    @CsvSource({"0, 170", "30, 140", "200, 91"})
    void s22ABaseHoldsAtLeastTheAnnouncedData(long logFile, long expected) {
        logFileBytes = logFile;
        missed = new Missed(90, 80, Refusal.NONE);
        assertEquals(expected, baseBytes(new Missed.Base(1, 1, 1), false));
    }

    @ParameterizedTest
    @CsvSource({"false, 96, 0, true", "false, 96, 1, false", "true, 0, 0, true", "true, 0, 1, false"})
    void s23TheReserveFileCountsUntilABaseIsRefused(boolean isBase, long mebibytes, long excess, boolean expected) {
        long half = (freeBytes - RESERVE / 4 + mebibytes * MIB) / 2 + excess;
        Refusal refusal = isBase ? new Missed.Base(half, half, half) : new Missed.Feed(half);
        assertEquals(expected, LowDiskRules.mayFetchBase(Allowance.USUAL, space(), new Missed(0, 0, refusal)));
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 170", "true, 30, 140", "false, 0, 100", "false, 30, 70", "false, 31, 70"})
    void s24TheLogAndTheStateAddUpOnlyOnOneDisk(boolean oneDisk, long logOnly, long expected) {
        isOneDisk = oneDisk;
        logOnlyBytes = logOnly;
        assertEquals(expected, space().bytesFor(100, 70));
    }

    private long baseBytes(Missed.Base base, boolean isLastResort) {
        return LowDiskRules.baseBytes(base, new Allowance(Allowance.Floor.VOTE, isLastResort, 0), space(), missed);
    }

    private void standIn() {
        place = Place.OUTSIDE;
        withFree(LOW);
        place = Place.MEMBER;
        replacement = Replacement.NONE;
        assertEquals(Limit.STANDS_IN, tick().limit());
    }

    /** The server refuses a feed that needs this much. */
    private void stopFor(long bytes) {
        place = Place.OUTSIDE;
        service = Service.NONE;
        missed = new Missed(0, 0, new Missed.Feed(bytes / 2));
        assertTrue(tick().recovery().isStopped());
    }

    private long floorBytes() {
        return freeBytes - tick().allowance().availableBytes(space());
    }

    private DiskPlan withFree(long bytes) {
        freeBytes = bytes;
        return tick();
    }

    private DiskPlan after(long nanos) {
        nowNanos += nanos;
        return tick();
    }

    private DiskPlan tick() {
        Others others = new Others(view, replacement, membersAreAmple, anyIsLow);
        DiskFacts facts = new DiskFacts(nowNanos, space(), place, service, vote, others, missed, isLiftingLimit);
        plan = LowDiskRules.decide(plan, facts);
        return plan;
    }

    private FreeSpace space() {
        DiskLevel low = isCritical ? DiskLevel.CRITICAL : DiskLevel.LOW;
        DiskLevel level = freeBytes < RESERVE ? low : DiskLevel.NORMAL;
        long releasableBytes = RELEASABLE - releasedBytes;
        return new FreeSpace(
                level,
                freeBytes,
                freeBytes,
                RESERVE,
                stateOnlyBytes,
                logOnlyBytes,
                logFileBytes,
                isOneDisk,
                releasableBytes,
                releasedBytes,
                checkpointsFail);
    }
}
