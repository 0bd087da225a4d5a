package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.member.PlantedBug;

/** One server loses packets, and then another one has trouble too. */
@Tag("slow")
class SecondIllnessTest {
    private static final long SEEDS = Long.getLong("sim.secondIllnessSeeds", 4);
    /** Each of the two may leave, return once, and leave again. */
    private static final int VIEW_CHANGES_MAX = 6;

    /** Beside another lossy one, only its penalty keeps a server out. That doubles, so each can return six times. */
    private static final int VIEW_CHANGES_BY_THE_RULES = 2 * (1 + 2 * 6);

    private static Outage withSickStandby3() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.sickness.spoilLinks(3, LinkQuality.LOSSY, Long.MAX_VALUE);
        outage.runUntil(() -> outage.node(1).standbys().get(3) == StandbyReason.RELAPSED);
        return outage;
    }

    @Test
    void aShortDiskStallDoesNotBringInASickStandby() {
        stallForHalfASecond();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsASickStandbyThatStepsInAtOnce() {
        SourceEdit bug = PlantedBug.edit(
                "health/HealthRules", "member.diskWaitNanos > others.options()", "Long.MAX_VALUE > others.options()");
        new PlantedCore(List.of(bug)).assertFinds("the view changed", SecondIllnessTest::stallForHalfASecond);
    }

    private static void stallForHalfASecond() {
        Outage outage = withSickStandby3();
        long before = outage.views();
        outage.node(2).setFsyncNanos(500 * MILLI);
        outage.runFor(100 * MILLI);
        outage.node(2).setFsyncNanos(MILLI / 2);
        outage.runFor(5 * SECOND);
        Checker.require(outage.views() == before, "the view changed %d times", outage.views() - before);
    }

    @Test
    void aReturningVoterCountsAsNoBetterThanTheMembersWere() {
        loseOnePacketAfterAReturn();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsHarmThatIsComparedWithAStandbys() {
        SourceEdit bug = PlantedBug.edit("context/LagMeter", "context.penalties.strikesOf(serverId) > 0", "false");
        new PlantedCore(List.of(bug)).assertFinds("the view changed", SecondIllnessTest::loseOnePacketAfterAReturn);
    }

    /** The link between the two members is bad only while server 3 is a standby. */
    private static void loseOnePacketAfterAReturn() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.node(3).pause(200 * MILLI);
        outage.runUntil(() -> outage.members().size() == 2);
        for (int i = 0; i < 4; i++) {
            stallLink(outage, 1, 2);
        }
        outage.runUntil(() -> outage.members().size() == 3);
        long before = outage.views();
        outage.runFor(500 * MILLI);
        stallLink(outage, 3, 2);
        outage.runFor(SECOND);
        Checker.require(outage.views() == before, "the view changed %d times", outage.views() - before);
    }

    private static void stallLink(Outage outage, int from, int to) {
        outage.simulation.network().slowDown(from, to, 200 * MILLI);
        outage.runFor(50 * MILLI);
        outage.simulation.network().slowDown(from, to, 0);
        outage.runFor(250 * MILLI);
    }

    @Test
    void aSickStandbyStillReplacesAMemberWhoseDiskHangs() {
        Outage outage = withSickStandby3();
        outage.node(2).stickDisk();
        outage.requireWrites(1500 * MILLI, 3 * SECOND);
        assertEquals(List.of(1, 3), outage.members());
    }

    @Test
    void twoLossyVotersOfFiveBothLeave() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> assertDoesNotThrow(() -> losePacketsAtTwo(seed, VIEW_CHANGES_MAX), "seed " + seed));
    }

    /** Neither is worse than the other, and the view cannot do without both until the standby has returned. */
    @Test
    void aRelapsedVoterThatHasRecoveredRelievesTwoLossyMembers() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> assertDoesNotThrow(() -> losePacketsAfterARelapse(seed), "seed " + seed));
    }

    private static void losePacketsAfterARelapse(long seed) {
        Outage outage = Outage.withManyClients(seed, 5);
        outage.sickness.stutter(1, 300 * MILLI, 3 * SECOND, outage.simulation.now() + 4 * SECOND);
        outage.runUntil(() -> outage.node(2).standbys().get(1) == StandbyReason.RELAPSED);
        losePackets(outage, List.of(3, 5), VIEW_CHANGES_MAX);
    }

    static void losePacketsAtTwo(long seed) {
        losePacketsAtTwo(seed, VIEW_CHANGES_BY_THE_RULES);
    }

    private static void losePacketsAtTwo(long seed, int changesMax) {
        List<Integer> sick =
                List.of(1 + Math.floorMod(seed, 5), 1 + Math.floorMod(seed + 1 + Math.floorMod(seed / 5, 4), 5));
        losePackets(Outage.withManyClients(seed, 5), sick, changesMax);
    }

    /** All five share a busy host, so each also pauses now and then. */
    private static void losePackets(Outage outage, List<Integer> sick, int changesMax) {
        IntStream.rangeClosed(1, 5).forEach(id -> outage.sickness.hiccup(id, 40 * MILLI, 700 * MILLI, Long.MAX_VALUE));
        outage.runFor(10 * SECOND);
        long before = outage.views();
        // The pauses may have earned a healthy voter a penalty, and the view cannot do without both until it returns.
        boolean awaitsThird =
                changesMax == VIEW_CHANGES_BY_THE_RULES && outage.members().size() < 5;
        sick.forEach(id -> outage.sickness.spoilLinks(id, LinkQuality.LOSSY, Long.MAX_VALUE));
        outage.runFor((awaitsThird ? 100 : 50) * SECOND);
        long changes = outage.views() - before;
        Checker.require(
                changes <= changesMax && outage.members().stream().noneMatch(sick::contains),
                "servers %s are lossy, and after %d view changes the members are %s",
                sick,
                changes,
                outage.members());
    }
}
