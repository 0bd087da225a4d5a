package org.lockstep.rdma.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.rdma.guest.RdmaMembers.FAILURE_TIMEOUT_MILLIS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.rdma.transport.Inside;
import org.lockstep.rdma.transport.LaneCounts;
import org.lockstep.rdma.transport.Polling;

/**
 * Three members as under {@code transport=auto}, each with its own device on the switch of
 * {@code rdma/guest/switch.sh}. Every write has 10 kB, so it needs several full packets.
 */
class NetworkFaultsInGuest {
    private static final int WRITE_BYTES = 10_000;
    private static final int WRITES_PER_ROUND = 5;
    /** Covers a failed probe and at least one retry. */
    private static final int OBSERVATION_SECONDS = 5;

    private final List<String> repairs = new ArrayList<>();
    private RdmaMembers ensemble;
    private long firstViewId;
    private int writesEach;
    private long slowestRoundNanos;

    @AfterEach
    void close() throws Exception {
        if (ensemble != null) {
            ensemble.close();
        }
        repair();
    }

    /** All three devices are in one subnet, so the routing table alone would send everything through the first. */
    @Test
    void eachServerDialsThroughItsOwnDevice() throws Exception {
        startWithLanes();
        long before = Guest.counter("rxe2", "sent_pkts");

        writeRoundOverRdma();

        long packets = Guest.counter("rxe2", "sent_pkts") - before;
        assertTrue(packets >= 2 * WRITES_PER_ROUND * WRITE_BYTES / 1024, packets + " packets");
        assertNothingLost("three devices");
    }

    /** Each pair talks through the device with the third server's number. The first by name, rxe0, is elsewhere. */
    @Test
    void eachPeerIsReachedThroughTheDeviceThatRoutesToIt() throws Exception {
        start(index -> null, (from, to) -> "10.9.8." + (6 - from - to));
        ensemble.awaitLanes(0, 1, 2);
        assertEquals(List.of("10.9.8.3 (rxe3/1)", "10.9.8.2 (rxe2/1)"), List.of(chosen(1, 2), chosen(1, 3)));
        assertEquals(List.of("10.9.8.2 (rxe2/1)", "10.9.8.1 (rxe1/1)"), List.of(chosen(3, 1), chosen(3, 2)));
        long before = Guest.counter("rxe0", "sent_pkts");
        writeRoundOverRdma();
        assertEquals(before, Guest.counter("rxe0", "sent_pkts"));
        assertNothingLost("a device per peer");
    }

    /** Only server 2 has rdma.address. Server 1 must dial from there, and server 3 must correct its first choice. */
    @Test
    void whereTcpHasNoDeviceThePeersRdmaAddressDecidesAndADownPortIsSkipped() throws Exception {
        breakNetwork("ip link set eth9 down", "ip link set eth9 up");
        start(index -> index == 1 ? "10.9.8.2" : null, (from, to) -> "127.0.0.1");
        writeRoundOverRdma();
        assertEquals(List.of("10.9.8.2 (rxe2/1)", "10.9.8.1 (rxe1/1)"), List.of(chosen(1, 2), chosen(1, 3)));
        assertEquals(List.of("10.9.8.1 (rxe1/1)", "10.9.8.2 (rxe2/1)"), List.of(chosen(3, 1), chosen(3, 2)));
        assertNothingLost("the first device down");
    }

    private String chosen(int serverId, int peerId) {
        return ensemble.on(
                serverId - 1,
                () -> ensemble.transport(serverId - 1).localAddress(peerId).toString());
    }

    @Test
    void unequalMtusSettleOnTcpUntilTheyAreFixed() throws Exception {
        breakNetwork("ip link set card1 mtu 9000", "ip link set card1 mtu 1500");
        assertServer1StaysOnTcp("unequal MTUs");
        repair();
        writeRoundOverRdma();
    }

    /** All servers have the same MTU, so only the probe can find this. */
    @Test
    void aSwitchThatDropsFullPacketsNeverGetsTraffic() throws Exception {
        dropLargePacketsAt("port1");
        assertServer1StaysOnTcp("large packets dropped from the start");
    }

    private void assertServer1StaysOnTcp(String scenario) throws Exception {
        start();

        writeDuringRetries();

        ensemble.await(
                "a lane between the other two",
                () -> counts(1).lanes() == 1 && counts(2).lanes() == 1);
        assertEquals(0, counts(0).bytesSent());
        assertEquals(0, counts(0).slotsReceived());
        assertNothingLost(scenario);
    }

    /** Heartbeats still fit, so only the first write shows the fault. Server 3's own probes still arrive. */
    @Test
    void aPathThatStopsCarryingFullPacketsFallsBackToTcp() throws Exception {
        startWithLanes();
        dropLargePacketsAt("port3");

        writeRound();
        writeDuringRetries();

        assertEquals(0, counts(2).slotsReceived());
        assertNothingLost("large packets dropped in one direction");
    }

    @Test
    void aLaneThatGoesSilentWithoutAnErrorIsReplaced() throws Exception {
        startWithLanes();
        long view = viewId();
        ensemble.on(0, () -> {
            Inside.silenceLane(ensemble.transport(0), 2);
            return null;
        });

        writeRound();

        assertEquals(view, viewId());
        writeRoundOverRdma();
        assertNothingLost("silent lane");
    }

    @Test
    void lostPacketsAreSentAgain() throws Exception {
        startWithLanes();
        long gaps = Guest.counter("rxe2", "out_of_seq_request");
        breakNetwork("tc qdisc add dev port2 root netem loss 3%", "tc qdisc del dev port2 root");

        for (int round = 0; round < 10; round++) {
            writeRoundOverRdma();
        }

        assertTrue(Guest.counter("rxe2", "out_of_seq_request") > gaps, "the device has missed no packet");
        assertNothingLost("3% packet loss");
    }

    /** Server 2 dials server 3 and is dialed by server 1, so it needs its listener back too. */
    @Test
    void aDeviceThatIsRemovedAndAddedIsUsedAgain() throws Exception {
        startWithLanes();
        breakNetwork("rdma link delete rxe2", "rdma link add rxe2 type rxe netdev card2");

        writeRound();
        assertEquals(0, counts(1).lanes());
        repair();

        writeRoundOverRdma();
        assertNothingLost("device removed and added");
    }

    private void start() throws IOException {
        start(index -> "10.9.8." + (index + 1), (from, to) -> "127.0.0.1");
    }

    /** An RDMA address of null chooses by route. */
    private void start(IntFunction<String> rdmaAddresses, BiFunction<Integer, Integer, String> tcpHosts)
            throws IOException {
        ensemble = new RdmaMembers(
                index -> RdmaMembers.optionsAt(rdmaAddresses.apply(index))
                        .withPolling(Polling.EVENT, 0)
                        .withFailureTimeout(FAILURE_TIMEOUT_MILLIS),
                tcpHosts,
                RdmaMembers.COUNT);
        ensemble.await("a view of three", () -> hasFullView(0) && hasFullView(1) && hasFullView(2));
        firstViewId = viewId();
    }

    private void startWithLanes() throws IOException {
        start();
        ensemble.awaitLanes(0, 1, 2);
    }

    private boolean hasFullView(int index) {
        var view = ensemble.on(index, ensemble.members.get(index)::view);
        return view != null && view.members().size() == RdmaMembers.COUNT;
    }

    private long viewId() {
        return ensemble.on(1, ensemble.members.get(1)::view).viewId();
    }

    private LaneCounts counts(int index) {
        return ensemble.transport(index).counts();
    }

    /** Every member writes, and every member delivers it all. */
    private void writeRound() {
        long began = System.nanoTime();
        for (int index = 0; index < RdmaMembers.COUNT; index++) {
            ensemble.submit(index, writesEach, writesEach + WRITES_PER_ROUND, WRITE_BYTES);
        }
        writesEach += WRITES_PER_ROUND;
        ensemble.awaitDelivered(RdmaMembers.COUNT * writesEach, 0, 1, 2);
        slowestRoundNanos = Math.max(slowestRoundNanos, System.nanoTime() - began);
    }

    private void writeDuringRetries() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(OBSERVATION_SECONDS);
        while (System.nanoTime() - end < 0) {
            writeRound();
            RdmaMembers.sleep(200);
        }
    }

    /** Writes until all slots of a round have gone through lanes. */
    private void writeRoundOverRdma() {
        ensemble.await("a round over RDMA", () -> {
            ensemble.awaitLanes(0, 1, 2);
            long before = slotsReceived();
            writeRound();
            return slotsReceived() - before >= 2 * RdmaMembers.COUNT * WRITES_PER_ROUND;
        });
    }

    private long slotsReceived() {
        return counts(0).slotsReceived() + counts(1).slotsReceived() + counts(2).slotsReceived();
    }

    private void assertNothingLost(String scenario) {
        ensemble.assertOneOrder(writesEach, writesEach, writesEach);
        long viewChanges = viewId() - firstViewId;
        assertTrue(viewChanges <= 1, viewChanges + " view changes");
        System.out.printf(
                "ok: %s: %d writes, %d view changes, the slowest round took %d ms%n",
                scenario,
                RdmaMembers.COUNT * writesEach,
                viewChanges,
                TimeUnit.NANOSECONDS.toMillis(slowestRoundNanos));
    }

    /** Lowering the port's MTU would not do: Soft-RoCE spins in the kernel when a veth pair refuses its packet. */
    private void dropLargePacketsAt(String port) throws IOException, InterruptedException {
        breakNetwork(
                "tc qdisc add dev " + port + " root tbf rate 10mbit burst 600 limit 100000",
                "tc qdisc del dev " + port + " root");
    }

    private void breakNetwork(String command, String repair) throws IOException, InterruptedException {
        Guest.run(command);
        repairs.add(repair);
    }

    private void repair() throws IOException, InterruptedException {
        while (!repairs.isEmpty()) {
            Guest.run(repairs.remove(0));
        }
    }
}
