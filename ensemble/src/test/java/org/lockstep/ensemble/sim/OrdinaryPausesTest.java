package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Healthy servers pause too: for garbage collections, on a busy host, and while their code is being compiled. */
@Tag("slow")
class OrdinaryPausesTest {
    private static final long SEEDS = 6;
    private static final long WARM_UP_NANOS = 5 * SECOND;

    private record Cost(long viewChanges, long standbySeconds) {}

    /** The bounds are for all seeds together, which run for twelve minutes. A demotion and a return count as two. */
    @ParameterizedTest
    @CsvSource({"13000, 55, 10, 140", "1000, 80, 20, 280"})
    void pausesOfAllServersSeldomChangeTheView(long everyMillis, long longestMillis, int changesMax, int secondsMax) {
        List<Cost> costs = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> pauseAll(seed, everyMillis * MILLI, longestMillis * MILLI))
                .toList();
        assertTrue(costs.stream().mapToLong(Cost::viewChanges).sum() <= changesMax, costs.toString());
        assertTrue(costs.stream().mapToLong(Cost::standbySeconds).sum() <= secondsMax, costs.toString());
    }

    private static Cost pauseAll(long seed, long everyNanos, long longestNanos) {
        Outage outage = Outage.withManyClients(seed, 3);
        IntStream.rangeClosed(1, 3).forEach(id -> outage.sickness.hiccup(id, longestNanos, everyNanos, Long.MAX_VALUE));
        outage.runFor(20 * SECOND);
        long before = outage.views();
        long standbySeconds = 0;
        for (int second = 0; second < 120; second++) {
            outage.runFor(SECOND);
            standbySeconds += 3 - outage.members().size();
        }
        return new Cost(outage.views() - before, standbySeconds);
    }

    @Test
    void aServerWithMoreYoungCollectionsThanTheOthersStays() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.sickness.stutter(3, 22 * MILLI, 2 * SECOND, Long.MAX_VALUE);
        outage.runFor(60 * SECOND);
        assertEquals(1, outage.views());
    }

    @Test
    void aFreezeIsNoticedQuicklyAmidShortPauses() {
        Outage outage = Outage.withManyClients(1, 3);
        for (int id = 1; id <= 3; id++) {
            outage.sickness.stutter(id, 28 * MILLI, (1000 + 137 * id) * MILLI, Long.MAX_VALUE);
        }
        outage.runFor(40 * SECOND);
        outage.node(3).freeze();
        outage.runFor(130 * MILLI);
        assertEquals(List.of(1, 2), outage.members());
    }

    @Test
    void aServerThatPausesWhileItStartsIsNotPutOnProbation() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.node(3).kill(false);
        outage.runFor(SECOND);
        outage.node(3).setFsyncNanos(30 * MILLI); // so that it cannot join before the pause
        outage.node(3).start();
        outage.runUntil(() -> outage.node(3).applied().count == outage.node(1).applied().count);
        outage.node(3).pause(200 * MILLI);
        outage.node(3).setFsyncNanos(MILLI);
        outage.runFor(1500 * MILLI);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aNewEnsembleKeepsItsFirstViewWhileItWarmsUp() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimConfig config = Outage.manyClients(seed, 3);
            Simulation simulation = new Simulation(config, null);
            simulation.settings().setFailureTimeout(SECOND);
            simulation.begin();
            for (int id = 1; id <= 3; id++) {
                new Sickness(simulation, config).hiccup(id, 100 * MILLI, 500 * MILLI, WARM_UP_NANOS);
            }
            simulation.runUntil(2 * WARM_UP_NANOS);
            assertEquals(1, simulation.checker().lastDecided().viewId(), "seed " + seed);
        }
    }

    @Test
    void theWarmUpDoesNotShortenANewMembersGrace() {
        Outage outage = Outage.withManyClients(1, 3);
        outage.runFor(15 * SECOND); // until the lag timeout has settled
        outage.node(3).kill(false);
        outage.runFor(SECOND);
        outage.node(3).start();
        outage.node(3).setWarmingUp(true);
        outage.runFor(WARM_UP_NANOS);
        assertEquals(List.of(1, 2), outage.members());
        outage.node(3).setWarmingUp(false);
        outage.runFor(7 * SECOND);

        outage.node(3).pause(500 * MILLI);
        outage.runFor(SECOND);
        assertEquals(List.of(1, 2), outage.members());
        outage.runFor(5 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aRestartedServerThatWarmsUpIsSoonAMember() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Outage outage = Outage.withManyClients(seed, 3);
            outage.sickness.stop(3);
            outage.runFor(SECOND);
            outage.runUntil(() -> outage.members().size() == 3);
            outage.sickness.stutter(3, (25 + 3 * seed) * MILLI, 300 * MILLI, outage.simulation.now() + WARM_UP_NANOS);
            outage.runFor(3 * WARM_UP_NANOS);
            assertEquals(List.of(1, 2, 3), outage.members(), "seed " + seed);
        }
    }
}
