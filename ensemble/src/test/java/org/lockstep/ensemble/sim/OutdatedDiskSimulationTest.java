package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Both members of a view go down, and a disk that comes back lacks writes that the standby has applied. Nothing on that
 * disk shows it. The checker fails the run if a view begins without those writes.
 */
@Tag("slow")
class OutdatedDiskSimulationTest {
    private static final long SEEDS = Long.getLong("sim.outdatedSeeds", 15);
    private static final long BEYOND_RESTART_GRACE_NANOS = 4 * SECOND;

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

    static void run(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        Outage outage = new Outage(seed, 3, policy, bug);
        // With the lowest id, the standby coordinates, and both others can promise before its slow disk does.
        boolean standbyCoordinates = seed % 2 == 1;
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
            History applied = standby.applied();
            second.restoreDisk(secondCopy);
            second.start();
            outage.runFor(BEYOND_RESTART_GRACE_NANOS);
            if (!applied.isPrefixOf(standby.applied())) {
                throw new SimulationFailure("the standby has lost what it had applied");
            }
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
