package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Under heavy writes, no member counts on a standby that is far behind. Server 3 is that standby. */
@Tag("slow")
class SpareSimulationTest {
    private static final long SEEDS = Long.getLong("sim.spareSeeds", 3);
    private static final int WINDOW_BYTES = 1024;

    /** Five windows, each of which may end with a slot that does not fit. */
    private static final int LACKING_BYTES_MAX = 6 * WINDOW_BYTES;

    private static final SimConfig.Load HEAVY_LOAD = new SimConfig.Load(10 * MILLI, 1, 50, 1);

    @Test
    void aSpareIsNeverFarBehind() {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> run(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsASpareThatIsFarBehind() {
        PlantedCore.with(PlantedBug.LAGGING_SPARE_COUNTED)
                .assertFinds(
                        "counts on a spare that lacks", SEEDS, seed -> run(seed, PlantedBug.LAGGING_SPARE_COUNTED));
    }

    static void run(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        Outage outage = new Outage(SimConfig.sound(seed, 3, 0, FsyncPolicy.DURABLE)
                .withStandby()
                .withBug(bug)
                .withLoad(HEAVY_LOAD)
                .withWindowBytes(WINDOW_BYTES));
        outage.standBy(3);
        outage.node(3).setFsyncNanos(random.nextLong(MILLI, FAILURE_TIMEOUT_NANOS));

        for (int round = 0; round < 3; round++) {
            outage.runUntil(() -> outage.node(1).hasSpare() && outage.node(2).hasSpare());
            long nanos = random.nextLong(3 * FAILURE_TIMEOUT_NANOS);
            if (random.nextBoolean()) {
                outage.node(3).skipFeedsFor(nanos);
            } else {
                outage.node(3).pause(nanos);
            }
            for (long end = outage.simulation.now() + nanos + SECOND; outage.simulation.now() < end; ) {
                outage.runFor(5 * MILLI);
                checkSpare(outage);
            }
        }

        // A standby that is no spare must still replace a member, once it has caught up.
        outage.node(3).skipFeedsFor(SECOND);
        outage.runFor(random.nextLong(SECOND));
        outage.node(1 + random.nextInt(2)).die();
        outage.requireWrites(10 * SECOND, SECOND);
    }

    private static void checkSpare(Outage outage) {
        for (SimNode member : List.of(outage.node(1), outage.node(2))) {
            long lacking = bytesBetween(outage.node(3).applied(), member.applied());
            if (lacking > LACKING_BYTES_MAX && member.hasSpare()) {
                throw new SimulationFailure(
                        "server " + member.serverId() + " counts on a spare that lacks " + lacking + " bytes");
            }
        }
    }

    private static long bytesBetween(History shorter, History longer) {
        long bytes = 0;
        for (History at = longer; at.count > shorter.count; at = at.before) {
            bytes += at.slot == null ? 0 : at.slot.payload().length + LogRange.ENTRY_BYTES;
        }
        return bytes;
    }
}
