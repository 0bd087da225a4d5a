package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.OpCode;

/** Stock monitors find their fields on every kind of server in an ensemble, and the replication counters move. */
@Tag("slow")
class EnsembleMonitoringTest {
    private static final int WRITES = 50;

    @TempDir
    Path directory;

    private EmbeddedEnsemble ensemble;
    private final List<MonitoredServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        ensemble.close();
    }

    private void form(int size) throws Exception {
        for (int id = 1; id <= size; id++) {
            servers.add(new MonitoredServer(ensemble, id));
        }
        ensemble.form();
    }

    private MonitoredServer server(int id) {
        return servers.get(id - 1);
    }

    /** The sum over servers 1 and 2, or -1 while one of them is not serving. */
    private long sent(String name) {
        long sum = 0;
        for (int id = 1; id <= 2; id++) {
            String line = server(id)
                    .word("mntr")
                    .lines()
                    .filter(each -> each.startsWith("zk_" + name + "\t"))
                    .findAny()
                    .orElse(null);
            if (line == null) {
                return -1;
            }
            sum += Long.parseLong(line.split("\t")[1]);
        }
        return sum;
    }

    @Test
    void everyRoleHasItsFieldsAndCountsWrites() throws Exception {
        ensemble = new EmbeddedEnsemble(directory, "durable", 4)
                .withObserver(4)
                .patient()
                .withoutDemotions();
        form(4);
        try (TestClient client = ensemble.client(2)) {
            for (int i = 0; i < WRITES; i++) {
                client.create("/n" + i, "");
            }
            new TestClient(ensemble.clientPort(3), client.sessionId, client.password, 0).close();
        }
        List<String> modes = new ArrayList<>();
        for (int id = 1; id <= 4; id++) {
            try (TestClient client = ensemble.client(id)) {
                client.call(OpCode.EXISTS, TestClient.getBody("/", false));
                StockMonitors.assertAllCanRead(server(id));
            }
            Map<String, String> mntr = server(id).mntr();
            modes.add(mntr.get("server_state"));
            assertEquals(mntr.get("server_state").equals("leader"), mntr.containsKey("leader_uptime"));
            assertTrue(server(id).value("looking_count") >= 1);
            assertEquals(mntr.get("looking_count"), mntr.get("cnt_follower_sync_time"));
            assertEquals(id == 3 ? "1" : "0", mntr.get("revalidate_count"));
        }
        assertEquals(
                List.of("follower", "follower", "leader", "observer"),
                modes.stream().sorted().toList());
        assertTrue(server(2).value("commit_count") > WRITES);
        assertTrue(server(2).value("proposal_count") > WRITES);
        for (int id : new int[] {1, 3}) {
            assertTrue(server(id).value("learner_proposal_received_count") > WRITES);
            assertTrue(server(id).value("learner_commit_received_count") > WRITES);
            assertTrue(server(id).value("cnt_proposal_latency") > WRITES);
            assertTrue(server(id).value("cnt_server_write_committed_time_ms") > WRITES);
        }
    }

    @Test
    void catchingUpAndLosingTheMajorityAreCounted() throws Exception {
        ensemble = new EmbeddedEnsemble(directory, "no-sync", 3)
                .with("checkpointMillis", "20")
                .with("logKeptBytes", "64k");
        form(3);
        ensemble.create(1, "/before");
        long diffs = sent("diff_count");
        ensemble.stop(3);
        ensemble.create(1, "/missed");
        ensemble.start(3);
        ensemble.awaitView(2, 1, 2, 3);
        ensemble.await("a transfer of the log", () -> sent("diff_count") > diffs);

        long snaps = sent("snap_count");
        ensemble.stop(3);
        ensemble.wipe(3);
        try (TestClient client = ensemble.client(1)) {
            BooleanSupplier logIsTrimmed = ensemble.checkpointsPassed(1, 2);
            while (!logIsTrimmed.getAsBoolean()) {
                client.call(OpCode.SET_DATA, TestClient.setBody("/missed", "x".repeat(10_000)));
            }
        }
        ensemble.start(3);
        ensemble.await("a transfer of the state", () -> sent("snap_count") > snaps);

        double looking = server(1).prometheus().get("looking_count");
        ensemble.stop(2);
        ensemble.stop(3);
        ensemble.await("the loss of the majority", () -> server(1).prometheus().get("looking_count") > looking);
    }
}
