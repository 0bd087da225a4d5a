package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;
import static org.lockstep.fsync.FsyncPolicy.DURABLE;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** One write at a time takes one row from each member, and saving rows makes nobody wait for a slow disk. */
class LightWriteTest {
    private static final SimConfig.Load NO_CLIENTS = new SimConfig.Load(SECOND, 0, 1, 1);
    private static final int WRITES = 60;
    private static final long QUICK_FSYNC_NANOS = MILLI / 10;
    private static final long STEP_NANOS = MILLI / 20;

    private static Outage quickDisks(int voters, FsyncPolicy policy) {
        Outage ensemble =
                new Outage(SimConfig.sound(1, voters, 0, policy).withStandby().withLoad(NO_CLIENTS));
        ensemble.members().forEach(serverId -> ensemble.node(serverId).setFsyncNanos(QUICK_FSYNC_NANOS));
        return ensemble;
    }

    /** Fails unless every member applies every write at this server soon, and many within a millisecond. */
    private static void writeAt(Outage ensemble, int serverId) {
        int late = 0;
        for (int number = 1; number <= WRITES; number++) {
            List<SimNode> nodes =
                    ensemble.members().stream().map(ensemble::node).toList();
            List<History> before = nodes.stream().map(SimNode::applied).toList();
            long start = ensemble.simulation.now();
            ensemble.node(serverId).request(Payload.request(100 + serverId, number, false));
            while (nodes.stream().map(SimNode::applied).anyMatch(before::contains)) {
                ensemble.runFor(STEP_NANOS);
                if (ensemble.simulation.now() - start > 10 * MILLI) {
                    throw new SimulationFailure("a write is stuck\n" + ensemble.simulation.states());
                }
            }
            late += ensemble.simulation.now() - start > MILLI ? 1 : 0;
            ensemble.runFor(10 * MILLI);
        }
        if (late > WRITES * 2 / 3) { // the simulated network delays some messages by 2 ms
            throw new SimulationFailure(late + " of " + WRITES + " writes are late");
        }
    }

    private static void writeBesideSlowDisk(long fsyncMicros) {
        Outage ensemble = quickDisks(3, DURABLE);
        writeAt(ensemble, 1);
        ensemble.node(3).setFsyncNanos(fsyncMicros * 1000);
        writeAt(ensemble, 2);
        writeAt(ensemble, 3);
    }

    /** With two voters, the sender's fsync is needed, and takes a further row. */
    @ParameterizedTest
    @CsvSource({"3, DURABLE, 6", "3, NO_SYNC, 6", "5, DURABLE, 20", "2, DURABLE, 3"})
    void eachMemberSendsOneRowToEachOther(int voters, FsyncPolicy policy, double rowsPerWrite) {
        Outage ensemble = quickDisks(voters, policy);
        long before = ensemble.simulation.network().rows();
        writeAt(ensemble, 2);
        double rows = ensemble.simulation.network().rows() - before;
        assertEquals(rowsPerWrite, rows / WRITES, rowsPerWrite / 5); // heartbeats and background fsyncs add some
    }

    @ParameterizedTest
    @ValueSource(longs = {1700, 5000, 300_000})
    void oneSlowDiskDelaysNobody(long fsyncMicros) {
        writeBesideSlowDisk(fsyncMicros);
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsASenderThatNeverReportsItsFsync() {
        plant("changed || slowDisks != 0", "changed")
                .assertFinds("a write is stuck", () -> writeBesideSlowDisk(300_000));
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAReportThatWaitsForTheSlowestDisk() {
        plant(" && behindNanos < BEHIND_NANOS_MAX", "").assertFinds("writes are late", () -> writeBesideSlowDisk(1700));
    }

    private static PlantedCore plant(String original, String faulty) {
        return new PlantedCore(List.of(PlantedBug.edit("steady/OwnRow", original, faulty)));
    }
}
