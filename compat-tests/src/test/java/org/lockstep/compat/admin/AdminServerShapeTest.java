package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** The admin server's answers of both servers, field by field, after the same client has done the same to each. */
@Tag("slow")
class AdminServerShapeTest extends BothServersFixture {
    @Override
    void configure(ServerOptions options, int freePort) {
        options.adminPort(freePort).set("DigestAuthenticationProvider.superDigest", "super:secret-of-super");
    }

    @BeforeAll
    void connect() throws Exception {
        for (int i = 0; i < servers.size(); i++) {
            AdminHttp.awaitListening(servers.get(i), ports.get(i));
        }
    }

    private JsonNode ask(int server, String command) throws Exception {
        return AdminHttp.command(ports.get(server), command);
    }

    private HttpResponse<String> get(int server, String path, String... headers) throws Exception {
        return AdminHttp.get(ports.get(server), path, headers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ruok", "configuration", "conf", "config", "connections", "cons", "dirs", "dump", "env", "envi",
        "get_trace_mask", "gtmk", "set_trace_mask?traceMask=306", "stmk?traceMask=306", "hash", "initial_configuration", "icfg",
        "is_read_only", "isro", "last_snapshot", "lsnp", "leader", "lead", "observers", "obsr", "server_stats", "srvr", "stats",
        "stat", "voting_view", "watches", "wchc", "watches_by_path", "wchp", "watch_summary", "wchs", "zabstate", "nonsense"})
    void sameFields(String command) throws Exception {
        ObjectNode own = (ObjectNode) ask(1, command);
        own.remove(List.of("jvm.memory.free", "jvm.memory.max", "jvm.memory.total")); // those of ZooKeeper 3.10
        assertEquals(AdminHttp.shape(ask(0, command)), AdminHttp.shape(own));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ruok", "is_read_only", "leader", "observers", "watch_summary", "zabstate", "nonsense"})
    void sameTextToTheLastBlank(String command) throws Exception {
        assertEquals(get(0, "/commands/" + command).body(), get(1, "/commands/" + command).body());
    }

    @Test
    void sameListOfCommands() throws Exception {
        String own = get(1, "/commands").body();
        for (String command : List.of("ensemble", "shed_connections", "top")) {
            String line = "<a href=\"/commands/" + command + "\">" + command + "</a>\n<br/>\n";
            assertTrue(own.contains(line), own);
            own = own.replace(line, "");
        }
        assertEquals(get(0, "/commands").body(), own);
    }

    @Test
    void monitorHasTheSameNamesForWhatBothHave() throws Exception {
        for (String field : List.of("version", "server_state", "avg_latency", "znode_count", "watch_count", "num_alive_connections",
                "open_file_descriptor_count", "auth_failed_count", "connection_rejected", "last_client_response_size",
                "p99_readlatency", "cnt_fsynctime", "cnt_snapshottime", "cnt_election_time")) {
            JsonNode apache = ask(0, "monitor").get(field);
            assertEquals(apache.getNodeType(), ask(1, "monitor").get(field).getNodeType(), field);
        }
        assertEquals(ask(0, "mntr").get("znode_count"), ask(1, "mntr").get("znode_count"));
    }

    @Test
    void snapshotsNeedSomebody() throws Exception {
        for (int server = 0; server < 2; server++) {
            HttpResponse<String> refused = get(server, "/commands/snapshot");
            assertEquals(401, refused.statusCode());
            assertEquals("Auth info is missing for the command", AdminHttp.JSON.readTree(refused.body()).get("error").textValue());
        }
        assertEquals(401, get(1, "/commands/snapshot", "Authorization", "digest nobody").statusCode());
        assertEquals(401, get(1, "/commands/snapshot?streaming=false").statusCode());
    }

    @Test
    void snapshotsComeInTheSameForm() throws Exception {
        List<String> types = new ArrayList<>();
        for (int server = 0; server < 2; server++) {
            HttpResponse<String> snapshot = get(server, "/commands/snapshot", "Authorization", "digest a:b");
            assertEquals(200, snapshot.statusCode(), snapshot.body());
            assertTrue(snapshot.body().startsWith("ZKSN"));
            assertTrue(snapshot.headers().firstValue("last_zxid").orElse("").matches("0x[0-9a-f]+"), snapshot.headers()::toString);
            assertTrue(snapshot.headers().firstValueAsLong("snapshot_size").orElse(0) > 500, snapshot.headers()::toString);
            types.add(snapshot.headers().firstValue("Content-Type").orElse(""));
        }
        assertEquals(types.get(0), types.get(1));
    }

    /** Here ZooKeeper asks nobody who he is. */
    @Test
    void whatChangesSomethingNeedsSomebody() throws Exception {
        for (String command : List.of("stat_reset", "srst", "connection_stat_reset", "crst", "orst")) {
            assertEquals(200, get(0, "/commands/" + command).statusCode());
            assertEquals(401, get(1, "/commands/" + command).statusCode());
            assertEquals(401, get(1, "/commands/" + command, "Authorization", "sasl x").statusCode());
            HttpResponse<String> done = get(1, "/commands/" + command, "Authorization", "digest a:b");
            assertEquals(200, done.statusCode());
            assertTrue(AdminHttp.JSON.readTree(done.body()).get("error").isNull());
        }
    }

    @Test
    void nobodyReadsThePasswords() throws Exception {
        assertFalse(get(1, "/commands/system_properties").body().contains("secret-of-super"));
        assertFalse(get(1, "/commands/initial_configuration").body().contains("secret-of-super"));
    }

    @Test
    void probesAreTold() throws Exception {
        assertEquals(200, get(1, "/health/live").statusCode());
        HttpResponse<String> ready = get(1, "/health/ready");
        assertEquals(200, ready.statusCode());
        assertEquals("standalone", AdminHttp.JSON.readTree(ready.body()).get("mode").textValue());
    }

    @Test
    void aTakenPortKeepsNoServerFromServing(@TempDir Path directory) throws Exception {
        ServerOptions options = new ServerOptions(directory).adminPort(ports.get(1));
        try (ServerProcess second = new LockstepProcess(options)) {
            second.start();
            Await.logged(second, "the server runs without it");
        }
    }
}
