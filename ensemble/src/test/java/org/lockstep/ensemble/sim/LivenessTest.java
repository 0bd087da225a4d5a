package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** While a majority can talk and fsync, however slowly, writes complete. The faults of these runs never end. */
@Tag("slow")
class LivenessTest {
    private static final long SEEDS = Long.getLong("sim.livenessSeeds", 100);

    private enum SecondFault {
        NONE,
        KILL,
        PLANNED_STOP,
        FREEZE,
        HUNG_DISK
    }

    private static Outage threeVoters(PlantedBug bug) {
        return new Outage(1, 3, FsyncPolicy.DURABLE, bug);
    }

    private static void slowDownDisks(Outage outage, int voters, long fsyncNanos) {
        IntStream.rangeClosed(1, voters).forEach(id -> outage.node(id).setFsyncNanos(fsyncNanos));
    }

    private static void pauseOnSlowDisks(PlantedBug bug) {
        Outage outage = threeVoters(bug);
        slowDownDisks(outage, 3, 600 * MILLI);
        outage.runFor(6 * SECOND);

        outage.node(3).pause(300 * MILLI);

        outage.requireWrites(1500 * MILLI, 10 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aPauseThatIsShorterThanAViewChangeIsWaitedOut() {
        pauseOnSlowDisks(PlantedBug.NONE);
    }

    /** Appends queue behind the fsyncs of a barrier, so every member lacks the next slot for a while. */
    @Test
    void theLastOfSeveralSlowDisksToFinishStays() {
        Outage outage = new Outage(1, 3, FsyncPolicy.NO_SYNC, PlantedBug.NONE);
        outage.simulation.clients().fallSilent();
        outage.runFor(SECOND);
        slowDownDisks(outage, 2, 300 * MILLI);
        outage.node(3).setFsyncNanos(315 * MILLI);
        int unusedSession = 1000;
        outage.node(1).request(Payload.request(unusedSession, 1, true));
        outage.runFor(20 * MILLI);
        outage.node(1).request(Payload.request(unusedSession, 2, false));
        outage.runFor(5 * SECOND);
        assertEquals(1, outage.views());
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsADemotionThatDoesNotPay() {
        assertThrows(
                SimulationFailure.class,
                () -> PlantedCore.with(PlantedBug.VIEW_CHANGES_ARE_FREE)
                        .run(() -> pauseOnSlowDisks(PlantedBug.VIEW_CHANGES_ARE_FREE)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStandbyReplacesAMemberWhoseDiskHangs(int member) {
        Outage outage = threeVoters(PlantedBug.NONE);
        outage.standBy(3);

        outage.node(member).stickDisk();

        outage.requireWrites(700 * MILLI, 5 * SECOND);
        assertEquals(List.of(3 - member, 3), outage.members());
    }

    /** Until the new view has begun, the replaced member and the standby are a majority outside any view. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aReplacedMemberLetsTheNewViewBegin(int member) {
        Outage outage = threeVoters(PlantedBug.NONE);
        outage.standBy(3);
        slowDownDisks(outage, 3, 200 * MILLI);
        long viewId = outage.simulation.checker().lastDecided().viewId();

        outage.node(member).stickDisk();
        outage.runFor(8 * SECOND);

        assertEquals(List.of(3 - member, 3), outage.members());
        assertEquals(viewId + 1, outage.simulation.checker().lastDecided().viewId());
    }

    /** The standby commits the base and the view, perhaps after a probe, and fsyncs the first write, but no vote. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingMemberHandsOverToASlowStandby(int member) {
        Outage outage = threeVoters(PlantedBug.NONE);
        outage.standBy(3);
        outage.node(3).setFsyncNanos(1100 * MILLI);
        outage.runFor(10 * SECOND);
        long viewId = outage.simulation.checker().lastDecided().viewId();

        outage.node(member).input(outage.node(member).process(), core -> assertTrue(core.leave()));

        outage.requireWrites(7 * 1100 * MILLI + 300 * MILLI, 10 * SECOND);
        AcceptorRecord stored = outage.node(3).disk().recover().acceptor();
        assertTrue(stored.viewId() <= viewId || stored.promised().equals(Ballot.NONE), "the standby has voted");
        assertEquals(List.of(3 - member, 3), outage.members());
        assertEquals(viewId + 1, outage.simulation.checker().lastDecided().viewId());
    }

    @Test
    void aBlankDiskDoesNotCountTowardsAMajority() {
        Outage outage = threeVoters(PlantedBug.NONE);
        outage.node(2).die();
        outage.node(3).wipe();
        outage.node(3).start();

        outage.runFor(3 * FAILURE_TIMEOUT_NANOS);

        assertFalse(outage.node(1).serves());
        assertFalse(outage.node(3).serves());
    }

    @Test
    void aReconfigurationMayKeepOnlyAStandby() {
        SimConfig config = SimConfig.sound(1, 3, 2, FsyncPolicy.DURABLE).withStandby();
        config.trouble().faults().add(Fault.OTHER_VOTERS);
        Outage outage = new Outage(config);
        outage.standBy(3);

        outage.node(1).request(Payload.roster(1, 1 << 3 | 1 << 4 | 1 << 5));
        outage.runFor(10 * FAILURE_TIMEOUT_NANOS);

        assertEquals(List.of(3, 4, 5), outage.simulation.voterIds());
    }

    @Test
    void writesGoOnUnderRandomLastingFaults() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> assertDoesNotThrow(() -> run(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource(names = {"FIXED_DEADLINES", "SLOW_SPARE_REFUSED"})
    void randomLastingFaultsFind(PlantedBug bug) {
        PlantedCore.with(bug).assertFinds("no write was acknowledged", SEEDS, seed -> run(seed, bug));
    }

    /**
     * One server is slow, or all are. It pauses once, which may move it to standby, and then as many others fail as the
     * ensemble can bear.
     */
    static void run(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = random.nextInt(3) == 0 ? 5 : 3;
        int slow = 1 + random.nextInt(voters);
        long fsyncNanos = (long) (1500 * MILLI * Math.pow(15_000, -Math.pow(random.nextDouble(), 2)));
        long roundTripNanos = random.nextBoolean() ? 0 : random.nextLong(3 * FAILURE_TIMEOUT_NANOS / 10);
        SecondFault fault = SecondFault.values()[random.nextInt(SecondFault.values().length)];
        // Under the other policies a hung disk holds up only barriers, and the clients that wait for one.
        FsyncPolicy policy =
                fault == SecondFault.HUNG_DISK || random.nextBoolean() ? FsyncPolicy.DURABLE : FsyncPolicy.NO_SYNC;
        Outage outage = new Outage(seed, voters, policy, bug);

        boolean areAllSlow = random.nextBoolean();
        // Until others fail, the fastest majority does without the slow server.
        long gapNanos = gapNanos(outage, areAllSlow ? fsyncNanos : 0, 0);
        if (areAllSlow) {
            slowDownDisks(outage, voters, fsyncNanos);
        }
        outage.node(slow).setFsyncNanos(fsyncNanos);
        outage.requireWrites(gapNanos, 8 * fsyncNanos); // until the servers know how slow their disks are
        outage.moveAway(slow, roundTripNanos);
        outage.requireWrites(gapNanos, random.nextLong(SECOND + 6 * fsyncNanos));
        outage.node(slow).pause(random.nextLong(2 * FAILURE_TIMEOUT_NANOS));
        outage.requireWrites(gapNanos, random.nextLong(2 * SECOND + 12 * fsyncNanos));
        for (int i = 0; i < voters / 2; i++) {
            inflict(fault, outage, outage.node(1 + (slow + i) % voters));
        }
        if (fault != SecondFault.NONE) {
            // The slow server is needed now, and no demotion can anticipate the timeouts.
            gapNanos = 3 * FAILURE_TIMEOUT_NANOS + gapNanos(outage, fsyncNanos, roundTripNanos);
            // Of two members that stop at once, one may have to stay until the spare is ready: one more view change.
            gapNanos += fault == SecondFault.PLANNED_STOP && voters == 5 ? 6 * fsyncNanos : 0;
            gapNanos += fault == SecondFault.HUNG_DISK ? 4 * fsyncNanos : 0; // until it differs from a slow one
            // A hung member may begin to admit the standby just before then, and keep that ballot for a slow timeout.
            gapNanos += fault == SecondFault.HUNG_DISK && outage.members().size() < voters ? 8 * fsyncNanos : 0;
        }
        outage.requireWrites(gapNanos, 4 * FAILURE_TIMEOUT_NANOS + 4 * fsyncNanos);
    }

    /**
     * The longest wait for a write, given the fsync and round trip times of the fastest majority. At worst a standby
     * finishes a probe and commits a promise, the base, an acceptance and the view, before a write's commit. Below
     * feature level 4, the members also commit their promises first.
     */
    private static long gapNanos(Outage outage, long fsyncNanos, long roundTripNanos) {
        int fsyncs = 13;
        return FAILURE_TIMEOUT_NANOS + fsyncs * fsyncNanos + 8 * roundTripNanos;
    }

    private static void inflict(SecondFault fault, Outage outage, SimNode node) {
        switch (fault) {
            case KILL -> node.die();
            case PLANNED_STOP -> {
                node.input(node.process(), core -> core.leave());
                outage.simulation.after(200 * MILLI, node::die);
            }
            case FREEZE -> node.pause(3600 * SECOND);
            case HUNG_DISK -> node.stickDisk();
            default -> {}
        }
    }
}
