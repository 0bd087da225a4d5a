package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.server.serving.TestClient.createBody;
import static org.lockstep.server.serving.TestClient.getBody;
import static org.lockstep.server.serving.TestClient.setBody;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.MonitoredServer.Response;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Stock monitors find their fields on a standalone server, and the counters move by what has happened. */
class StandaloneMonitoringTest {
    private static final String ADMIN = "admin:password";

    private static EmbeddedEnsemble ensemble;
    private static MonitoredServer server;

    private TestClient client;
    private Map<String, String> before;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        ensemble = new EmbeddedEnsemble(directory, "durable", 1)
                .listing(1)
                .with("ensembleAuthName", "blue")
                .with("request_throttle_max_requests", "2")
                .with("connection_throttle_tokens", "10000");
        server = new MonitoredServer(ensemble, 1);
        ensemble.start(1);
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    @BeforeEach
    void connect() throws Exception {
        awaitConnections(0);
        client = ensemble.client(1);
        before = server.mntr();
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static void awaitConnections(int count) throws Exception {
        ensemble.await(
                count + " connections",
                () -> Integer.valueOf(count).equals(ensemble.server(1).ask(facts -> facts.connectionCount())));
    }

    private void assertGrown(long expected, String... names) {
        Map<String, String> now = server.mntr();
        for (String name : names) {
            assertEquals(expected, Long.parseLong(now.get(name)) - Long.parseLong(before.get(name)), name);
        }
    }

    private void assertMoved(String... names) {
        Map<String, String> now = server.mntr();
        for (String name : names) {
            assertTrue(Long.parseLong(now.get(name)) > Long.parseLong(before.get(name)), name);
        }
    }

    /** For events that need several requests to be processed together, which a busy machine may prevent. */
    private void repeatUntilMoved(Callable<?> action, String... names) throws Exception {
        ensemble.await(List.of(names) + " have moved", () -> {
            action.call();
            Map<String, String> now = server.mntr();
            return Stream.of(names).noneMatch(name -> now.get(name).equals(before.get(name)));
        });
    }

    private static void finish(TestClient sender, int replies) throws IOException {
        sender.flush();
        for (int i = 0; i < replies; i++) {
            sender.read();
        }
    }

    @Test
    void stockMonitorsFindTheirFields() throws IOException {
        StockMonitors.assertAllCanRead(server);
        for (String name : List.of("cnt_dbinittime", "cnt_startup_snap_load_time", "cnt_startup_txns_loaded")) {
            assertEquals("1", before.get(name), name);
        }
        assertEquals("0", before.get("looking_count"));
        assertNull(before.get("leader_uptime"));
    }

    @Test
    void aWriteCountsInEveryStage() throws IOException {
        client.create("/stages", "x".repeat(1000));
        // The last 4 bytes are the previous mntr.
        assertGrown(12 + createBody("/stages", "x".repeat(1000)).length() + 4, "bytes_received_count");
        assertGrown(
                1,
                "prep_processor_request_queued",
                "outstanding_changes_queued",
                "outstanding_changes_removed",
                "proposal_count",
                "commit_count",
                "sync_processor_request_queued",
                "request_commit_queued",
                "sum_prep_processor_queue_size",
                "sum_write_commit_proc_req_queued",
                "sum_write_commit_proc_issued",
                "sum_learner_handler_qp_size",
                "sum_session_queues_drained",
                "cnt_quorum_ack_latency",
                "cnt_propagation_latency");
        assertGrown(0, "learner_proposal_received_count", "learner_commit_received_count", "cnt_proposal_latency");
        assertMoved("cnt_prep_process_time", "cnt_sync_process_time", "cnt_commit_process_time", "cnt_fsynctime");
        assertTrue(server.value("last_proposal_size") > 1000);
    }

    @Test
    void queuedRequestsAreCounted() throws Exception {
        client.create("/queued", "");
        repeatUntilMoved(
                () -> {
                    client.gather(OpCode.SET_DATA, setBody("/queued", ""));
                    client.gather(OpCode.EXISTS, getBody("/queued", false));
                    for (int i = 0; i < 10; i++) {
                        client.gather(OpCode.SET_DATA, setBody("/queued", ""));
                    }
                    finish(client, 12);
                    return client.call(OpCode.EXISTS, getBody("/queued", false));
                },
                "request_throttle_wait_count",
                "sum_reads_after_write_in_session_queue",
                "sum_read_commit_proc_issued",
                "sum_requests_in_session_queue",
                "sum_netty_queued_buffer_capacity",
                "cnt_read_commitproc_time_ms",
                "cnt_read_final_proc_time_ms");
    }

    @Test
    void watchesAreCountedPerChange() throws Exception {
        try (TestClient other = ensemble.client(1)) {
            client.call(OpCode.EXISTS, getBody("/watched", true));
            other.call(OpCode.EXISTS, getBody("/watched", true));
            client.call(OpCode.GET_CHILDREN, getBody("/", true));
            client.create("/watched", "");
            client.call(OpCode.EXISTS, getBody("/watched", true));
            client.call(OpCode.SET_DATA, setBody("/watched", "x"));
            client.call(OpCode.EXISTS, getBody("/watched", true));
            client.call(OpCode.DELETE, new JuteWriter().writeString("/watched").writeInt(-1));
        }
        assertGrown(2, "sum_node_created_watch_count");
        assertGrown(
                1,
                "cnt_node_created_watch_count",
                "sum_node_children_watch_count",
                "sum_node_changed_watch_count",
                "sum_node_deleted_watch_count");
    }

    @Test
    void theCleanupOfManyWatchesIsCounted() throws Exception {
        for (int i = 0; i < 600; i++) {
            client.gather(OpCode.EXISTS, getBody("/missing" + i, true));
        }
        finish(client, 600);
        client.close();
        ensemble.await("the cleanup", () -> server.value("dead_watchers_cleared") == 1);
        assertGrown(1, "dead_watchers_queued", "cnt_dead_watchers_cleaner_latency");
    }

    @Test
    void sessionsAreCounted() throws Exception {
        try (TestClient resumed = new TestClient(ensemble.clientPort(1), client.sessionId, client.password, 0);
                TestClient expiring = ensemble.client(1)) {
            resumed.call(OpCode.CLOSE_SESSION, new JuteWriter());
            ensemble.server(1).ask(facts -> facts.endSession(expiring.sessionId));
            assertTrue(expiring.isClosed());
        }
        assertGrown(2, "connection_request_count", "cnt_connection_token_deficit");
        assertGrown(1, "connection_revalidate_count", "cnt_close_session_prep_time", "stale_sessions_expired");
        assertGrown(0, "revalidate_count");
        assertMoved("sum_connection_token_deficit");
    }

    @Test
    void requestsOfAClosedConnectionAreStale() throws Exception {
        repeatUntilMoved(
                () -> {
                    try (TestClient closing = ensemble.client(1)) {
                        closing.gather(OpCode.CREATE, createBody("/stale", ""));
                        closing.gather(OpCode.EXISTS, getBody("/stale", false));
                        // No client may send this, so the server closes the connection.
                        closing.gather(OpCode.DELETE_CONTAINER, new JuteWriter().writeString("/stale"));
                        closing.flush();
                        return closing.isClosed();
                    }
                },
                "stale_requests",
                "stale_replies");
        client.create("/stale", ""); // waits for the abandoned write, which other tests must not count
    }

    @Test
    void anEmptyTokenBucketRaisesTheDropProbability(@TempDir Path directory) throws Exception {
        try (EmbeddedEnsemble throttled = new EmbeddedEnsemble(directory, "no-sync", 1)) {
            throttled.listing(1);
            throttled.with("connection_throttle_tokens", "1");
            throttled.with("connection_throttle_fill_count", "0");
            throttled.with("connection_throttle_freeze_time", "0");
            throttled.start(1);
            throttled.client(1).close();
            throttled.await("a drop probability", () -> {
                assertThrows(IOException.class, () -> new TestClient(throttled.clientPort(1)));
                return throttled.word(1, "mntr").contains("zk_connection_drop_probability\t0.02\n");
            });
        }
    }

    @Test
    void ensembleNamesAreCounted() throws IOException {
        client.call(OpCode.AUTH, auth("ensemble", "blue"));
        client.call(OpCode.AUTH, auth("ensemble", ""));
        assertThrows(IOException.class, () -> client.call(OpCode.AUTH, auth("ensemble", "green")));
        assertGrown(1, "ensemble_auth_success", "ensemble_auth_skip", "ensemble_auth_fail");
    }

    @Test
    void namespacesAreNamedOnlyWhileAnyoneMayListTheRoot() throws Exception {
        client.create("/a\"b\\c", "");
        client.create("/a\u202eb", "");
        client.create("/a\u200bb", "");
        client.create("/app", "");
        client.create("/app/x", "12345");
        client.call(OpCode.GET_DATA, getBody("/app/x", false));
        client.call(OpCode.GET_DATA, getBody("/nothing", false));
        Map<String, Double> samples = server.prometheus();
        assertEquals(2, samples.get("write_per_namespace_count{key=\"app\"}"));
        assertEquals(4 + 5 + 68, samples.get("read_per_namespace_sum{key=\"app\"}"), "length, data and stat");
        assertEquals(1, samples.get("write_per_namespace_count{key=\"a\\\"b\\\\c\"}"));
        assertEquals(2, samples.get("write_per_namespace_count{key=\"a?b\"}"), "one series, without format characters");
        assertNull(samples.get("read_per_namespace_sum{key=\"nothing\"}"));

        restrictRoot(Perms.ALL & ~Perms.READ);
        try {
            samples = server.prometheus();
            assertFalse(samples.keySet().toString().contains("\"app\""));
            assertEquals(server.value("sum_read_per_namespace"), samples.get("read_per_namespace_sum{key=\"/\"}"));
        } finally {
            restrictRoot(Perms.ALL);
        }
    }

    @Test
    void sheddingClosesConnectionsAndKeepsSessions() throws Exception {
        Map<?, ?> none =
                server.command("shed", ADMIN, "{\"percentage\": \"0\"}").fields();
        assertEquals(
                "{connections_shed=0, percentage_requested=0, command=shed_connections, error=null}", none.toString());
        List<TestClient> others = new ArrayList<>();
        for (int i = 1; i < 40; i++) {
            others.add(ensemble.client(1));
        }
        awaitConnections(40);
        int half = shed(50);
        assertTrue(half > 0 && half < 40, "shed " + half); // fails by chance once in 2^39 runs
        awaitConnections(40 - half);
        assertEquals(40 - half, shed(100));
        assertTrue(client.isClosed());
        for (TestClient other : others) {
            other.close();
        }
        client = new TestClient(ensemble.clientPort(1), client.sessionId, client.password, 0);
    }

    private static int shed(int percentage) throws IOException {
        Response response = server.command("shed_connections", ADMIN, "{\"percentage\": " + percentage + "}");
        return (Integer) response.fields().get("connections_shed");
    }

    @Test
    void sheddingNeedsAValidRequestAndAllPermissions() throws Exception {
        String all = "{\"percentage\": 100}";
        assertEquals(401, server.command("shed", null, all).status());
        assertEquals(405, server.command("shed", ADMIN, null).status());
        for (String body : List.of(
                "", "{", "[]", "{}", "{\"percentage\": 101}", "{\"percentage\": -1}", "{\"percentage\": \"all\"}")) {
            assertEquals(400, server.command("shed", ADMIN, body).status(), body);
        }
        restrictRoot(Perms.ALL & ~Perms.DELETE);
        try {
            assertEquals(403, server.command("shed", "other:password", all).status());
            assertEquals(0, shed(0));
        } finally {
            restrictRoot(Perms.ALL); // which also shows that the client is still connected
        }
    }

    private void restrictRoot(int permissionsOfAnyone) throws Exception {
        JuteWriter acl = new JuteWriter().writeString("/").writeInt(2);
        acl.writeInt(permissionsOfAnyone).writeString("world").writeString("anyone");
        acl.writeInt(Perms.ALL).writeString("digest");
        acl.writeString(DigestAuth.idOf(ADMIN.getBytes(StandardCharsets.UTF_8), "SHA1"));
        assertEquals(ErrorCode.OK, client.call(OpCode.SET_ACL, acl.writeInt(-1)).err());
    }

    private static JuteWriter auth(String scheme, String proof) {
        return new JuteWriter().writeInt(0).writeString(scheme).writeBuffer(proof.getBytes(StandardCharsets.UTF_8));
    }
}
