package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Both members of a view go down, and a disk that comes back lacks writes that the standby has applied. Nothing on that
 * disk shows it. The checker fails the run if a view begins without those writes.
 */
@Tag("slow")
class OutdatedDiskSimulationTest {
    private static final long SEEDS = Long.getLong("sim.outdatedSeeds", 15);
    /** Only about one seed in 15 lets the standby overwrite its state before the coordinator chooses again. */
    private static final long LATE_PROMISE_SEEDS = 100;

    private static final long BEYOND_RESTART_GRACE_NANOS = 4 * SECOND;
    private static final String STANDBY_LOST_WRITES = "the standby has lost what it had applied";

    @Test
    void aRestartKeepsWhatTheStandbyHasApplied() {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> run(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource(names = {"OUTDATED_DISK_BELIEVED", "OWN_PROGRESS_NOT_AWAITED"})
    void theSimulatorFinds(PlantedBug bug) {
        PlantedCore.with(bug).assertFinds(PlantedBugTest.DELIVERED_SLOTS_LOST, SEEDS, seed -> run(seed, bug));
    }

    @Test
    void aRestartHeedsAStandbyThatPromisesLate() {
        LongStream.rangeClosed(1, LATE_PROMISE_SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> runWithLatePromise(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource(names = {"LATE_PROMISE_IGNORED", "STANDBY_JOINS_SHORTER_RESTART"})
    void theSimulatorFindsWithALatePromise(PlantedBug bug) {
        PlantedCore.with(bug)
                .assertFinds(
                        PlantedBugTest.DELIVERED_SLOTS_LOST + "|" + STANDBY_LOST_WRITES,
                        LATE_PROMISE_SEEDS,
                        seed -> runWithLatePromise(seed, bug));
    }

    /** The standby's promise arrives after the coordinator has chosen, but before it gives up on its joiners. */
    static void runWithLatePromise(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        int level = seed % 2 == 0 ? SharedSettings.LEVEL_HISTORIES - 1 : SharedSettings.LEVEL_HISTORIES;
        Outage outage =
                new Outage(Outage.config(seed, 3, policy, bug), settings -> settings.follow(LevelPlan.at(level)));
        SimNode standby = outage.node(3);
        outage.standBy(3);
        SimDisk firstCopy = outdatedCopy(outage.node(1), random);
        SimDisk secondCopy = outdatedCopy(outage.node(2), random);
        outage.runUntil(() -> isAhead(standby, firstCopy) && isAhead(standby, secondCopy));
        outage.runUntil(() -> outage.simulation.checker().acknowledged().isPrefixOf(standby.applied()));
        standby.setFsyncNanos(3 * FAILURE_TIMEOUT_NANOS / 4);

        outage.simulation.settings().setRestartGrace(0); // or the coordinator would wait for that promise
        outage.node(1).restoreDisk(firstCopy);
        outage.node(2).restoreDisk(secondCopy);
        outage.node(1).start();
        outage.node(2).start();
        History applied = standby.applied();
        outage.runFor(3 * FAILURE_TIMEOUT_NANOS / 8); // so that only one operation is slow
        standby.setFsyncNanos(MILLI);

        requireKept(outage, standby, applied);
    }

    static void run(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        // With the lowest id, the standby coordinates, and both others can promise before its slow disk does.
        // That matters only once the grace period is over.
        boolean standbyCoordinates = seed % 2 == 1;
        Outage outage = new Outage(
                Outage.config(seed, 3, policy, bug),
                settings -> settings.setRestartGrace(standbyCoordinates ? 0 : SimConfig.RESTART_GRACE_NANOS));
        SimNode standby = outage.node(standbyCoordinates ? 1 : 1 + random.nextInt(3));
        SimNode first = outage.node(1 + standby.serverId() % 3);
        SimNode second = outage.node(1 + first.serverId() % 3);
        outage.standBy(standby.serverId());
        standby.setFsyncNanos(random.nextLong(MILLI, 100 * MILLI));
        outage.runFor(random.nextLong(SECOND));

        SimDisk firstCopy = outdatedCopy(first, random);
        SimDisk secondCopy = outdatedCopy(second, random);
        outage.runUntil(() -> isAhead(standby, firstCopy) && isAhead(standby, secondCopy));
        outage.runFor(random.nextLong(SECOND));
        boolean secondIsIntact = !standbyCoordinates && random.nextInt(4) > 0;
        // Some server must keep each acknowledged write, or no protocol could.
        outage.runUntil(() ->
                secondIsIntact || outage.simulation.checker().acknowledged().isPrefixOf(standby.applied()));
        second.kill(false);
        first.restoreDisk(firstCopy);
        first.start();

        if (secondIsIntact) {
            outage.runFor(BEYOND_RESTART_GRACE_NANOS);
            second.start();
            outage.requireWrites(10 * SECOND, SECOND);
        } else {
            // No member has the writes, so the restart must continue from the standby, or at an older level wait.
            second.restoreDisk(secondCopy);
            second.start();
            requireKept(outage, standby, standby.applied());
        }
    }

    private static void requireKept(Outage outage, SimNode standby, History applied) {
        outage.runFor(BEYOND_RESTART_GRACE_NANOS);
        if (!applied.isPrefixOf(standby.applied())) {
            throw new SimulationFailure(STANDBY_LOST_WRITES);
        }
    }

    /** The disk as it is now, or without the end of its log. */
    private static SimDisk outdatedCopy(SimNode member, SplittableRandom random) {
        SimDisk copy = member.disk().copy();
        if (random.nextBoolean()) {
            copy.forgetEnd(random);
        }
        return copy;
    }

    private static boolean isAhead(SimNode standby, SimDisk disk) {
        History applied = standby.applied();
        return applied.slot != null && !disk.recover().last().covers(Order.of(applied.position()));
    }
}
