package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.fsync.FsyncPolicy;

/** How long one failing server stops the others' writes and reads, in simulated time. */
@Tag("slow")
class ViewChangeGapTest {
    private static final SimConfig.Load STEADY_LOAD = new SimConfig.Load(4 * MILLI, 1, 1_000_000, 1);
    private static final long READ_GAP_MILLIS = 50;

    private Outage outage;
    private int voters;

    private void start(int voterCount, int observers, long fsyncNanos) {
        voters = voterCount;
        outage = new Outage(SimConfig.sound(1, voters, observers, FsyncPolicy.DURABLE)
                .withStandby()
                .withLoad(STEADY_LOAD));
        IntStream.rangeClosed(1, voters).forEach(id -> outage.node(id).setFsyncNanos(fsyncNanos));
        outage.simulation
                .clients()
                .spread(IntStream.rangeClosed(1, voters + observers).boxed().toList());
        runWithReads(2 * SECOND);
    }

    private void runWithReads(long nanos) {
        for (long end = outage.simulation.now() + nanos; outage.simulation.now() < end; outage.runFor(MILLI)) {
            IntStream.rangeClosed(1, voters)
                    .mapToObj(outage::node)
                    .filter(SimNode::takesRequests)
                    .forEach(SimNode::mayRead);
        }
    }

    /** Runs on for {@code nanos}, and checks that server's longest times without a write and without a lease. */
    private void assertGapsWithin(long millis, int serverId, long nanos) {
        Simulation simulation = outage.simulation;
        long writeGap = 0;
        long readGap = 0;
        long wroteAt = simulation.now();
        long readAt = simulation.now();
        for (long end = simulation.now() + nanos; simulation.now() < end; ) {
            long before = simulation.clients().acknowledgedBy()[serverId];
            runWithReads(MILLI);
            wroteAt = simulation.clients().acknowledgedBy()[serverId] > before ? simulation.now() : wroteAt;
            readAt = serverId > voters || outage.node(serverId).mayRead() ? simulation.now() : readAt;
            writeGap = Math.max(writeGap, simulation.now() - wroteAt);
            readGap = Math.max(readGap, simulation.now() - readAt);
        }
        assertTrue(writeGap <= millis * MILLI, "writes stopped for " + writeGap / MILLI + " ms");
        assertTrue(readGap <= READ_GAP_MILLIS * MILLI, "reads stopped for " + readGap / MILLI + " ms");
    }

    /** The others notice the exit, as they do while its machine runs. */
    private void kill(int victim) {
        MemberId process = outage.node(victim).self();
        outage.node(victim).kill(false);
        IntStream.rangeClosed(1, voters).forEach(id -> outage.node(id).processGone(process));
    }

    private int after(int serverId) {
        return 1 + serverId % voters;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aKillCostsAShortLease(int victim) {
        start(3, 0, MILLI / 2);
        kill(victim);
        assertGapsWithin(40, after(victim), SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aFreezeCostsALagTimeout(int victim) {
        start(3, 0, MILLI / 2);
        outage.node(victim).pause(60 * SECOND);
        assertGapsWithin(45, after(victim), SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void onSlowDisksAKillAddsFiveFsyncsToTheOneInFlightAndAReturnSeven(int victim) {
        start(3, 0, 100 * MILLI);
        // If two servers have writes waiting, each fsyncs its own first, and the first commit takes a further fsync.
        outage.simulation.clients().spread(List.of(2));
        runWithReads(SECOND);
        kill(victim);
        assertGapsWithin(620, 2, 3 * SECOND);
        outage.node(victim).start();
        assertGapsWithin(220, 2, 3 * SECOND); // rule P9
        assertGapsWithin(820, 2, 15 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aServerWithASlowDiskServesAsStandbyUntilItsDiskRecovers() {
        start(3, 0, MILLI / 2);
        outage.node(3).setFsyncNanos(400 * MILLI);
        kill(3);
        outage.node(3).start();
        assertGapsWithin(40, 1, 15 * SECOND);
        assertEquals(Map.of(3, StandbyReason.SLOW_DISK), outage.node(1).standbys());
        assertTrue(outage.node(3).serves());

        outage.node(3).setFsyncNanos(MILLI / 2);
        assertGapsWithin(40, 1, 10 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @Test
    void aServerWithASlowDiskJoinsWhenNobodyWrites() {
        start(3, 0, MILLI / 2);
        outage.simulation.clients().fallSilent();
        outage.node(3).setFsyncNanos(100 * MILLI);
        kill(3);
        outage.node(3).start();
        outage.runFor(20 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    /** Otherwise the return of each would move the other to standby. */
    @Test
    void twoDisksThatAreFastEnoughToJoinStayInTheView() {
        voters = 5;
        outage = new Outage(SimConfig.sound(1, voters, 0, FsyncPolicy.DURABLE)
                .withStandby()
                .withLoad(new SimConfig.Load(10 * MILLI, 1, 1_000_000, 1)));
        IntStream.rangeClosed(1, voters).forEach(id -> outage.node(id).setFsyncNanos(id < 4 ? MILLI / 2 : 45 * MILLI));
        outage.runFor(3 * SECOND);
        kill(5);
        outage.node(5).start();
        outage.runFor(10 * SECOND);
        assertEquals(List.of(1, 2, 3, 4, 5), outage.members());
        assertEquals(4, outage.simulation.checker().lastDecided().viewId(), "both leave, and each returns once");
    }

    /** Without a lag timeout too, a joiner's commit is measured against the members' disks. */
    @Test
    void aServerReturnsAlthoughAllCommitsExceedTheFailureTimeout() {
        outage = new Outage(SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE));
        IntStream.rangeClosed(1, 3).forEach(id -> outage.node(id).setFsyncNanos(SimConfig.FAILURE_TIMEOUT_NANOS / 2));
        outage.node(3).kill(false);
        outage.runFor(5 * SECOND);
        outage.node(3).start();
        outage.runFor(30 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    /** Server 1 coordinates, also when its own disk is the slow one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aViewChangeLeavesOutAMemberWithASlowDisk(int slow) {
        start(5, 0, MILLI / 2);
        outage.node(slow).setFsyncNanos(400 * MILLI);
        runWithReads(SECOND);
        long drops = outage.simulation.clients().drops();
        kill(5);
        assertGapsWithin(100, 3, 15 * SECOND);
        assertEquals(List.of(3 - slow, 3, 4), outage.members());
        assertEquals(drops + 1, outage.simulation.clients().drops());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anObserverChangesItsFeederAtOnceAfterAKill(int victim) {
        start(3, 1, MILLI / 2);
        kill(victim);
        assertGapsWithin(60, 4, 2 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anObserverChangesItsFeederAtOnceAfterAFreeze(int victim) {
        start(3, 1, MILLI / 2);
        outage.node(victim).pause(60 * SECOND);
        assertGapsWithin(70, 4, 2 * SECOND);
    }

    private void startInThreeRegions() {
        start(3, 0, MILLI / 2);
        long[][] roundTripMillis = {{1, 2, 30}, {1, 3, 50}, {2, 3, 70}};
        for (long[] link : roundTripMillis) {
            outage.simulation.network().slowDown((int) link[0], (int) link[1], link[2] * MILLI / 2);
            outage.simulation.network().slowDown((int) link[1], (int) link[0], link[2] * MILLI / 2);
        }
        // The jump in round trips makes the farthest server look sick. A planned restart clears that record.
        runWithReads(5 * SECOND);
        outage.node(3).input(outage.node(3).process(), core -> core.leave());
        runWithReads(SECOND);
        outage.node(3).stop();
        outage.node(3).start();
        runWithReads(9 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void inThreeRegionsAKillAndAReturnCostFourRoundTrips(int writer) {
        startInThreeRegions();
        kill(3);
        assertGapsWithin(280, writer, 3 * SECOND);
        outage.node(3).start();
        assertGapsWithin(280, writer, 5 * SECOND);
        assertEquals(List.of(1, 2, 3), outage.members());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void inThreeRegionsAFreezeCostsFourRoundTrips(int writer) {
        startInThreeRegions();
        outage.node(3).pause(60 * SECOND);
        assertGapsWithin(280, writer, 3 * SECOND);
    }
}
