package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A restart waits for missing servers, however whole the logs look. The checker fails the run if a write is lost. */
@Tag("slow")
class OrderlyStopTest {
    private static final long SEEDS = Long.getLong("sim.stopSeeds", 9);
    private static final long LONG_GRACE_NANOS = 3600 * SECOND;

    /** In all but the first, servers 1 and 2 are the last view, and only server 2 has all of its writes. */
    enum Scenario {
        ANY_MAJORITY_RETURNS,
        LOG_LOSES_ITS_END,
        STOP_AFTER_POWER_LOSS,
        DISK_RESTORED_FROM_EARLIER_STOP,
        DISK_RESTORED_BESIDE_STANDBY
    }

    @ParameterizedTest
    @EnumSource
    void theEnsembleRestartsWithEveryWrite(Scenario scenario) {
        LongStream.rangeClosed(1, scenario == Scenario.ANY_MAJORITY_RETURNS ? 4 * SEEDS : SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> run(scenario, seed, PlantedBug.NONE), "seed " + seed));
    }

    /** How the copies of servers 1 and 2 were taken. */
    enum Copies {
        HOT,
        HOT_BESIDE_STANDBY,
        COLD
    }

    @ParameterizedTest
    @EnumSource
    void oldCopiesWaitForTheServerWithNewerWrites(Copies copies) {
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> restoreMajority(seed, copies));
    }

    @Tag("planted")
    @ParameterizedTest
    @CsvSource({
        "CLOSED_LOG_ENDS_GRACE, COLD",
        "STANDBY_NOT_AWAITED, HOT_BESIDE_STANDBY",
        "MEMBER_NOT_AWAITED, HOT",
        "GRACE_RUNS_WITHOUT_MAJORITY, HOT"
    })
    void theSimulatorFindsARestartThatDoesNotWait(PlantedBug bug, Copies copies) {
        PlantedCore.with(bug)
                .assertFinds("writes from before .* are lost", SEEDS, seed -> restoreMajority(seed, copies));
    }

    /** A coordinator of 0.9.0 does so. Only then can a false mark lose a write within the grace period. */
    @Tag("planted")
    @Test
    void noWriteIsLostIfAClosedLogEndsTheGracePeriod() {
        PlantedCore.with(PlantedBug.CLOSED_LOG_ENDS_GRACE).run(() -> {
            for (Scenario scenario : Scenario.values()) {
                LongStream.rangeClosed(1, SEEDS).forEach(seed -> run(scenario, seed, PlantedBug.NONE));
            }
        });
    }

    @Tag("planted")
    @ParameterizedTest
    @CsvSource({
        "MARK_OF_SHORTER_LOG_BELIEVED, LOG_LOSES_ITS_END",
        "LATER_PROCESS_MARKS_LOG, STOP_AFTER_POWER_LOSS",
        "MARK_COVERS_LATER_INCARNATION, DISK_RESTORED_FROM_EARLIER_STOP",
        "RESTART_BEHIND_STANDBY, DISK_RESTORED_BESIDE_STANDBY"
    })
    void theSimulatorFinds(PlantedBug bug, Scenario scenario) {
        PlantedCore.with(bug, PlantedBug.CLOSED_LOG_ENDS_GRACE)
                .assertFinds(
                        PlantedBugTest.DELIVERED_SLOTS_LOST + "|reports .* had secured|is chosen twice",
                        SEEDS,
                        seed -> run(scenario, seed, bug));
    }

    static void run(Scenario scenario, long seed, PlantedBug bug) {
        FsyncPolicy policy = FsyncPolicy.values()[(int) (seed % FsyncPolicy.values().length)];
        int voters = scenario == Scenario.ANY_MAJORITY_RETURNS && seed % 4 == 0 ? 5 : 3;
        Outage outage = new Outage(seed, voters, policy, bug);
        if (scenario == Scenario.ANY_MAJORITY_RETURNS) {
            stopAllAndStartMajority(outage, voters);
        } else {
            outage.simulation.settings().setRestartGrace(LONG_GRACE_NANOS);
            outage.node(3).stop();
            outage.requireWrites(2 * SECOND, SECOND);
            switch (scenario) {
                case LOG_LOSES_ITS_END -> loseEndOfLog(outage);
                case STOP_AFTER_POWER_LOSS -> stopAfterPowerLoss(outage);
                case DISK_RESTORED_BESIDE_STANDBY -> restoreDiskBesideStandby(outage);
                default -> restoreDisk(outage);
            }
            outage.node(1).start();
            outage.node(3).start();
            outage.runFor(2 * SECOND);
            outage.node(2).start();
        }
        outage.requireWrites(10 * SECOND, SECOND);
    }

    /** Servers 1 and 2 get copies back, and start 0, 8 or 16 s apart. Server 3 comes 4 s after the second. */
    private static void restoreMajority(long seed, Copies copies) {
        ScriptedRun run = new ScriptedRun(seed, 3, 0, FsyncPolicy.DURABLE, PlantedBug.NONE);
        run.simulation.settings().setRestartGrace(10 * SECOND);
        if (copies != Copies.HOT) {
            run.node(3).stop();
            run.awaitView(1, 2);
        }
        if (copies == Copies.COLD) {
            run.node(2).stop();
            run.node(1).stop();
        }
        SimDisk first = run.node(1).disk().copy();
        SimDisk second = run.node(2).disk().copy();
        run.awaitRecovery();
        run.kill(1, 2, 3);

        run.simulation.allowBranches(run.simulation.checker().acknowledged());
        run.node(1).restoreDisk(first);
        run.node(2).restoreDisk(second);
        run.start(1);
        run.runMillis(seed % 3 * 8000);
        run.start(2);
        run.runMillis(4000);
        run.awaitRecovery();
    }

    /** Each server asks to leave first, so some stop in the middle of a view change. */
    private static void stopAllAndStartMajority(Outage outage, int voters) {
        Random random = new Random(outage.simulation.random().nextLong());
        List<SimNode> nodes = new ArrayList<>(
                IntStream.rangeClosed(1, voters).mapToObj(outage::node).toList());
        long maxGapNanos = List.of(3 * MILLI, 30 * MILLI, SECOND).get(random.nextInt(3));
        Collections.shuffle(nodes, random);
        for (SimNode node : nodes) {
            node.input(node.process(), EnsembleMember::leave);
            outage.runFor(random.nextLong(maxGapNanos));
            node.stop();
            node.kill(random.nextBoolean());
        }
        outage.runFor(SECOND);

        Collections.shuffle(nodes, random);
        nodes.subList(0, voters / 2 + 1).forEach(SimNode::start);
    }

    private static void loseEndOfLog(Outage outage) {
        outage.node(2).stop();
        outage.node(1).stop();
        SimDisk shorter = outage.node(1).disk().copy();
        shorter.forgetEnd(outage.simulation.random());
        outage.node(1).restoreDisk(shorter);
    }

    private static void stopAfterPowerLoss(Outage outage) {
        outage.node(2).kill(false);
        outage.node(1).kill(true);
        outage.node(1).start();
        outage.runFor(100 * MILLI);
        outage.node(1).stop();
    }

    /** Server 3 learns of the view that server 1 forgets, but receives none of its writes. */
    private static void restoreDisk(Outage outage) {
        SimDisk stopped = copyDiskWhileStopped(outage);
        outage.node(3).skipFeedsFor(SECOND);
        outage.node(3).start();
        outage.runFor(900 * MILLI);
        outage.node(2).kill(false);
        outage.node(1).restoreDisk(stopped);
    }

    /** Server 3 applies writes of the view that server 1 forgets. Its disk is too slow to join, so it never votes. */
    private static void restoreDiskBesideStandby(Outage outage) {
        SimDisk stopped = copyDiskWhileStopped(outage);
        long forgottenViewId = outage.node(1).view().viewId();
        outage.node(3).setFsyncNanos(300 * MILLI);
        outage.node(3).start();
        outage.runUntil(() -> outage.node(3).disk().state().checkpointedSlots().viewId() == forgottenViewId);
        outage.node(2).kill(false);
        outage.node(3).kill(false);
        outage.node(3).setFsyncNanos(MILLI);
        outage.node(1).restoreDisk(stopped);
    }

    private static SimDisk copyDiskWhileStopped(Outage outage) {
        outage.node(2).stop();
        outage.node(1).stop();
        SimDisk stopped = outage.node(1).disk().copy();
        outage.simulation.settings().setRestartGrace(0);
        outage.node(1).start();
        outage.node(2).start();
        outage.simulation.settings().setRestartGrace(LONG_GRACE_NANOS);
        outage.requireWrites(2 * SECOND, SECOND);
        return stopped;
    }
}
