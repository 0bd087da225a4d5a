package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** An ensemble without requests sleeps between heartbeats, and keeps its guarantees when the next request comes. */
class IdleTest {
    private static final long SEEDS = Long.getLong("sim.idleSeeds", 203);
    private static final long PHASES = 12;
    private static final long WRITE = Payload.request(100, 1, false);
    private static final int PATH = Freshness.pathOf(WRITE);
    private static final SimConfig.Load NO_CLIENTS = new SimConfig.Load(SECOND, 0, 1, 1);

    /** The seed also decides where between two heartbeats this returns. */
    private static Outage idle(long seed) {
        Outage idle = new Outage(
                SimConfig.sound(seed, 3, 0, FsyncPolicy.DURABLE).withStandby().withLoad(NO_CLIENTS));
        idle.runFor(seed * 23 * MILLI);
        return idle;
    }

    private static void read(Outage idle, int serverId) {
        idle.node(serverId).read(PATH, idle.simulation.freshness().floor(PATH));
    }

    @Test
    void aMemberTicksOnlyForItsHeartbeats() {
        Outage idle = idle(1);
        long ticks = idle.node(1).ticks();
        long views = idle.simulation.checker().views();

        idle.runFor(20 * SECOND);

        assertEquals(
                20 * SECOND / (SimConfig.FAILURE_TIMEOUT_NANOS / 4),
                idle.node(1).ticks() - ticks,
                1);
        assertEquals(views, idle.simulation.checker().views());
    }

    @Test
    void aFrozenMemberIsRemovedWithoutAWrite() {
        for (long seed = 1; seed <= PHASES; seed++) {
            Outage idle = idle(seed);
            idle.node(3).freeze();

            idle.runFor(SimConfig.FAILURE_TIMEOUT_NANOS * 7 / 10);
            assertEquals(List.of(1, 2, 3), idle.members(), "seed " + seed);
            idle.runFor(SimConfig.FAILURE_TIMEOUT_NANOS * 7 / 10);
            assertEquals(List.of(1, 2), idle.members(), "seed " + seed);
        }
    }

    @Test
    void distantMembersRenewTheirLeasesBeforeAReadComes() {
        Outage idle = idle(1);
        for (int serverId = 1; serverId <= 3; serverId++) {
            idle.moveAway(serverId, 30 * MILLI);
        }
        idle.runFor(3 * SECOND);

        for (int reads = 1; reads <= 10; reads++) {
            read(idle, 1);
            assertEquals(reads, idle.simulation.freshness().reads(), "a read has had to wait");
            idle.runFor(1130 * MILLI);
        }
    }

    /** A member that took its sleep for a pause would wait much longer for the others. */
    @Test
    void anInputDuringSleepDoesNotRaiseTheLagTimeout() {
        Outage idle = idle(1);
        for (int i = 0; i < 30; i++) {
            idle.node(1).handle(new Input.HoldFirstView(false));
            idle.runFor(430 * MILLI);
        }
        idle.node(3).freeze();
        idle.node(1).request(WRITE);
        idle.runFor(130 * MILLI);
        assertEquals(List.of(1, 2), idle.members());
    }

    /** Server 3 reads under a fresh lease, and is cut off just as server 1 gets the first write for a long time. */
    private static void cutOffWhileReading(long seed) {
        Outage idle = idle(seed);
        read(idle, 3);
        idle.runFor(5 * MILLI);
        for (int other = 1; other <= 2; other++) {
            idle.simulation.network().cut(3, other);
            idle.simulation.network().cut(other, 3);
        }
        idle.node(1).request(WRITE);
        for (int millis = 0; millis < 130; millis++) {
            idle.runFor(MILLI);
            read(idle, 1);
            read(idle, 3);
        }
        if (idle.simulation.freshness().floor(PATH).equals(Position.START)) {
            throw new SimulationFailure("the write still waits\n" + idle.simulation.states());
        }
    }

    @Test
    void theFirstWriteWaitsOnlyBrieflyForALostMemberWhichReadsNothingStale() {
        LongStream.rangeClosed(1, PHASES).forEach(IdleTest::cutOffWhileReading);
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAMemberThatSleepsWhileASlotWaits() {
        PlantedCore.with(PlantedBug.SLEEPS_WHILE_SLOT_WAITS)
                .assertFinds("the write still waits", PHASES, IdleTest::cutOffWhileReading);
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAGrantThatIsCountedFromTheLastTick() {
        PlantedCore.with(PlantedBug.GRANT_COUNTED_FROM_TICK)
                .assertFinds("before the read began", PHASES, IdleTest::cutOffWhileReading);
    }

    @Tag("slow")
    @Test
    void allFaultsAreSurvivedWithRequestsThatComeSecondsApart() {
        for (long seed : LongStream.rangeClosed(1, SEEDS).toArray()) {
            SimConfig config = SimConfig.of(seed, PlantedBug.NONE, 15 * SECOND);
            new Simulation(config.withLoad(new SimConfig.Load(2 * SECOND, 1, 5, 2)), null).run();
        }
    }
}
