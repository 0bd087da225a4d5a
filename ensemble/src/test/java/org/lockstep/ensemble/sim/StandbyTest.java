package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** One sick server among healthy ones, in simulated time. The simulator checks order and freshness throughout. */
@Tag("slow")
class StandbyTest {
    private static final long SEEDS = Long.getLong("sim.standbySeeds", 100);
    private static final long LEASE_SEEDS = 20;

    private Outage outage;
    private Simulation simulation;
    private Sickness sickness;
    private long drops;

    private void start(long seed, int members) {
        start(SimConfig.sound(seed, members, 0, FsyncPolicy.DURABLE).withStandby());
    }

    private void start(SimConfig config) {
        outage = new Outage(config);
        simulation = outage.simulation;
        sickness = new Sickness(simulation, config);
        drops = simulation.clients().drops();
    }

    /** Runs on for {@code nanos}, and checks the longest time in which this server answered no write. */
    private void assertAnswersWithin(long millis, int serverId, long nanos) {
        long longest = 0;
        long answeredAt = simulation.now();
        for (long end = simulation.now() + nanos; simulation.now() < end; ) {
            long before = simulation.clients().acknowledgedBy()[serverId];
            outage.runFor(MILLI);
            answeredAt = simulation.clients().acknowledgedBy()[serverId] > before ? simulation.now() : answeredAt;
            longest = Math.max(longest, simulation.now() - answeredAt);
        }
        assertTrue(longest <= millis * MILLI, "server " + serverId + " answered nobody for " + longest / MILLI + " ms");
    }

    private void assertEverybodyReports(Map<Integer, StandbyReason> standbys, int... serverIds) {
        for (int serverId : serverIds) {
            assertEquals(standbys, simulation.node(serverId).standbys(), "at server " + serverId);
        }
    }

    private void assertReturnsWithItsClients() {
        outage.runFor(5 * SECOND);
        assertTrue(simulation.hasOneView(), simulation.states());
        assertEverybodyReports(Map.of(), 1, 2, 3);
        assertEquals(drops, simulation.clients().drops());
        assertNull(simulation.clients().forgotten());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aServerThatKeepsPausingDelaysTheOthersOnce(int sick) {
        start(sick, 3);
        int healthy = 1 + sick % 3;
        long views = simulation.checker().views();

        sickness.stutter(sick, 200 * MILLI, 400 * MILLI, simulation.now() + 6 * SECOND);

        assertAnswersWithin(100, healthy, 500 * MILLI);
        assertAnswersWithin(50, healthy, 4800 * MILLI);
        assertEquals(views + 1, simulation.checker().views());
        assertEverybodyReports(Map.of(sick, StandbyReason.STALLED), 1, 2, 3);
        assertReturnsWithItsClients();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aDistantServerStaysStandbyAndServes(int far) {
        start(far, 3);
        long views = simulation.checker().views();

        sickness.moveAway(far, 20 * MILLI, simulation.now() + 8 * SECOND);
        outage.runFor(2 * SECOND);

        assertAnswersWithin(200, far, 6 * SECOND);
        assertEquals(views + 1, simulation.checker().views());
        assertEverybodyReports(Map.of(far, StandbyReason.DISTANT), 1, 2, 3);
        assertReturnsWithItsClients();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsADemotionThatEndsTheLease() {
        PlantedCore.with(PlantedBug.DEMOTION_ENDS_LEASE)
                .assertFinds(PlantedBugTest.STALE_READ, LEASE_SEEDS, StandbyTest::demoteADistantReader);
    }

    @Test
    void aServerThatLearnsLateOfItsDemotionServesNoStaleRead() {
        for (long seed = 1; seed <= LEASE_SEEDS; seed++) {
            demoteADistantReader(seed);
        }
    }

    /** It is far away from the start, so it has a long lease by the time that the others demote it. */
    private static void demoteADistantReader(long seed) {
        SimConfig config = SimConfig.sound(seed, 3, 0, FsyncPolicy.DURABLE)
                .withStandby()
                .withLoad(new SimConfig.Load(60 * MILLI, 2, 50, 2));
        Simulation run = new Simulation(config, null);
        new Sickness(run, config).moveAway(3, 40 * MILLI, Long.MAX_VALUE);
        run.begin();
        run.runUntil(8 * SECOND);
        assertEquals(Map.of(3, StandbyReason.DISTANT), run.node(1).standbys());
    }

    @Test
    void serversThatAreAllFarApartStayInTheView() {
        start(1, 3);
        long views = simulation.checker().views();
        for (int serverId = 1; serverId <= 3; serverId++) {
            sickness.moveAway(serverId, 30 * MILLI, Long.MAX_VALUE);
        }

        outage.runFor(5 * SECOND);

        assertEquals(views, simulation.checker().views());
    }

    @Test
    void serversThatAreAllSlowStopChangingTheView() {
        start(1, 3);
        for (int serverId = 1; serverId <= 3; serverId++) {
            sickness.stutter(serverId, 70 * MILLI, (200 + 37 * serverId) * MILLI, Long.MAX_VALUE);
        }
        outage.runFor(6 * SECOND); // until the delays count as usual, also at a server that has just returned
        long views = simulation.checker().views();

        outage.runFor(20 * SECOND);

        assertEquals(views, simulation.checker().views());
        assertEquals(List.of(1, 2, 3), outage.members());
        assertEquals(drops, simulation.clients().drops());
    }

    /** Every few seconds each server pauses for 40 to 130 ms, as for a garbage collection. Returns the view changes. */
    private long runWithHiccups(long seconds) {
        long views = simulation.checker().views();
        SplittableRandom random = new SplittableRandom(1);
        for (long end = simulation.now() + seconds * SECOND; simulation.now() < end; ) {
            simulation.node(1 + random.nextInt(3)).pause(random.nextLong(40 * MILLI, 130 * MILLI));
            outage.runFor(random.nextLong(200 * MILLI, 3 * SECOND));
        }
        return simulation.checker().views() - views;
    }

    private void startWithHiccups(PlantedBug bug) {
        start(SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE).withStandby().withBug(bug));
        runWithHiccups(60);
    }

    @Test
    void serversWithEqualHiccupsStayInTheViewButASickOneLeaves() {
        startWithHiccups(PlantedBug.NONE);
        assertTrue(runWithHiccups(60) <= 2, "more than one demotion in a minute");
        outage.runFor(10 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());

        sickness.stutter(3, 300 * MILLI, 700 * MILLI, Long.MAX_VALUE);
        outage.runFor(5 * SECOND);

        assertEquals(List.of(1, 2), outage.members());
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsDemotionsThatGainNothing() {
        PlantedCore.with(PlantedBug.DEMOTIONS_ALWAYS_GAIN).run(() -> {
            StandbyTest planted = new StandbyTest();
            planted.startWithHiccups(PlantedBug.DEMOTIONS_ALWAYS_GAIN);

            long views = planted.runWithHiccups(60);
            assertTrue(views > 2, views + " views");
        });
    }

    @Test
    void queuesOnOverloadedServersDoNotCountAsDistance() {
        start(1, 3);
        for (int serverId = 1; serverId <= 3; serverId++) {
            sickness.stutter(serverId, 70 * MILLI, (200 + 37 * serverId) * MILLI, Long.MAX_VALUE);
        }
        outage.runFor(6 * SECOND); // until the delays count as usual, also at a server that has just returned
        long views = simulation.checker().views();

        sickness.moveAway(3, 10 * MILLI, Long.MAX_VALUE); // a queue that never empties
        outage.runFor(10 * SECOND);

        assertEquals(views, simulation.checker().views());
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aStandbyReplacesAMemberThatFreezes() {
        start(1, 3);
        sickness.moveAway(3, 20 * MILLI, Long.MAX_VALUE);
        outage.runFor(2 * SECOND);
        long views = simulation.checker().views();

        simulation.node(1).pause(60 * SECOND);
        outage.runFor(SECOND);

        assertEquals(List.of(2, 3), outage.members());
        assertEquals(views + 1, simulation.checker().views());
        assertEquals(drops, simulation.clients().drops());
    }

    @Test
    void twoDistantServersOfFiveBothBecomeStandby() {
        start(1, 5);
        sickness.moveAway(1, 20 * MILLI, Long.MAX_VALUE);
        sickness.moveAway(4, 20 * MILLI, Long.MAX_VALUE);

        outage.runFor(3 * SECOND);

        assertEquals(List.of(2, 3, 5), outage.members());
    }

    @Test
    void aServerThatStopsLeavesAtOnceUnlessItIsNeeded() {
        start(1, 3);

        simulation.node(1).input(simulation.node(1).process(), core -> assertTrue(core.leave()));
        outage.runFor(20 * MILLI);
        assertEquals(List.of(2, 3), outage.members());

        simulation.node(2).input(simulation.node(2).process(), core -> assertFalse(core.leave()));
        assertAnswersWithin(100, 1, 3 * SECOND);
        assertEquals(List.of(2, 3), outage.members());
        assertEverybodyReports(Map.of(1, StandbyReason.STOPPING), 1, 2, 3);
    }

    @Test
    void theViewGoesOnWithoutAJoinerThatFreezes() {
        start(1, 3);
        simulation.node(3).pause(200 * MILLI);
        outage.runFor(300 * MILLI);
        assertEquals(List.of(1, 2), outage.members());
        while (!simulation.node(1).disk().hasPromised()) {
            outage.runFor(MILLI / 10);
        }

        simulation.node(3).pause(60 * SECOND);

        assertAnswersWithin(150, 1, 2 * SECOND);
        assertEquals(List.of(1, 2), outage.members());
    }

    @Test
    void randomSicknessKeepsThePromises() {
        LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> {
            SimConfig config = SimConfig.of(seed, PlantedBug.NONE, 30 * SECOND).sick();
            assertDoesNotThrow(() -> new Simulation(config, null).run(), "seed " + seed);
        });
    }
}
