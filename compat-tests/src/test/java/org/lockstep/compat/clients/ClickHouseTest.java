package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.bench.clickhouse.ClickHouseWorkload;
import org.lockstep.compat.servers.ClickHouseProcess;
import org.lockstep.compat.servers.ClickHouseProcess.StatementException;

/**
 * ClickHouse's own client against three servers with {@code keeperExtensions}. Needs {@code .ci/stage --install
 * integration}.
 */
@Tag("slow")
class ClickHouseTest {
    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(
            0,
            options ->
                    options.heapMegabytes(256).set("keeperExtensions", "true").set("heartbeatMillis", "125"));

    @TempDir
    Path directory;

    private final List<OpcodeRecorder> proxies = new ArrayList<>();

    private ClickHouseProcess start(List<InetSocketAddress> servers, String options) throws Exception {
        for (int server = 0; server < EnsembleExtension.VOTERS; server++) {
            int asked = server;
            Await.until(
                    "active extensions", () -> ENSEMBLE.wordIfAny(asked, "apiv").equals("2"));
        }
        return ENSEMBLE.closeLater(new ClickHouseProcess(directory, servers, options));
    }

    @Test
    void usesTheExtensionsBeforeAndAfterItsServerIsKilled() throws Exception {
        for (InetSocketAddress server : ENSEMBLE.processes().addresses()) {
            proxies.add(ENSEMBLE.closeLater(new OpcodeRecorder(server)));
        }
        ClickHouseProcess clickHouse =
                start(proxies.stream().map(OpcodeRecorder::address).toList(), "");
        clickHouse.query(ClickHouseWorkload.SETUP);
        clickHouse.query("CREATE TABLE d.kept (k UInt64, v String) ENGINE = KeeperMap('/kept') PRIMARY KEY k");
        clickHouse.query("INSERT INTO d.kept SELECT number, 'x' FROM numbers(10)");
        runWorkloads(clickHouse, "before");

        int victim = 0;
        while (!proxies.get(victim).seen.contains("503")) {
            victim++;
        }
        ENSEMBLE.server(victim).kill();
        proxies.forEach(proxy -> proxy.seen.clear());
        Await.until("a new session with all rows", () -> {
            try {
                return clickHouse.query("SELECT count() FROM d.kept").equals("10");
            } catch (StatementException connectionLoss) {
                return false;
            }
        });
        runWorkloads(clickHouse, "after");
        attachPartition(clickHouse);
        assertSeen("14/501");

        ZooKeeper java = ENSEMBLE.client((victim + 1) % EnsembleExtension.VOTERS);
        List<OpResult> results = java.multi(List.of(Op.getData("/missing"), Op.getChildren("/t")));
        assertEquals(KeeperException.Code.NONODE.intValue(), ((OpResult.ErrorResult) results.get(0)).getErr());
        assertEquals(List.of("attached"), ((OpResult.GetChildrenResult) results.get(1)).getChildren());
    }

    private void runWorkloads(ClickHouseProcess clickHouse, String name) throws IOException {
        assertEquals(List.of("\"1\" \"2\"", "133,13267,67"), ClickHouseWorkload.KEEPER_MAP.run(clickHouse, name, 1));
        assertEquals(
                List.of("0", "1", "2", "3", "4", "5", "6", "7", "8", "9"),
                ClickHouseWorkload.SERIAL_ID.run(clickHouse, name, 1));
        assertEquals(
                List.of("\"" + name + "_0\",1,0,\"\""), ClickHouseWorkload.REPLICATED_TABLES.run(clickHouse, name, 1));
        assertSeen("14/502", "22/3", "22/4", "22/12", "503");
    }

    /** The statement fails on any server, because the library's replicated tables are read-only. */
    private static void attachPartition(ClickHouseProcess clickHouse) throws IOException {
        clickHouse.query(
                "CREATE TABLE d.target (k UInt64) ENGINE = ReplicatedMergeTree('/t/attached', 'r') ORDER BY k");
        clickHouse.query("CREATE TABLE d.source (k UInt64) ENGINE = MergeTree ORDER BY k");
        clickHouse.query("INSERT INTO d.source VALUES (1)");
        assertThrows(
                StatementException.class,
                () -> clickHouse.query("ALTER TABLE d.target ATTACH PARTITION tuple() FROM d.source"));
    }

    private void assertSeen(String... opcodes) {
        Set<String> seen = new TreeSet<>();
        proxies.forEach(proxy -> seen.addAll(proxy.seen));
        assertTrue(seen.containsAll(List.of(opcodes)), "only these have arrived: " + seen);
    }

    /** A scan reads a whole block of rows with one multiRead. Inserts must stay below jute.maxbuffer. */
    @Tag("release")
    @Test
    void scansTablesThatExceedTheLimitsOfZooKeepersMultiRead() throws Exception {
        ClickHouseProcess clickHouse = start(ENSEMBLE.processes().addresses(), "");
        clickHouse.query(ClickHouseWorkload.SETUP);
        fill(clickHouse, "many", 60_000, 1, 5000);
        fill(clickHouse, "wide", 4000, 10_000, 50);
        String scan =
                "SELECT count(), sum(k), sum(length(v)) FROM d.%s SETTINGS keeper_max_retries = 0, max_threads = 1";
        assertEquals("60000,1799970000,60000", clickHouse.query(scan.formatted("many")));
        assertEquals("4000,7998000,40000000", clickHouse.query(scan.formatted("wide")));
    }

    private static void fill(ClickHouseProcess clickHouse, String table, int rows, int rowBytes, int rowsPerInsert)
            throws IOException {
        clickHouse.query(
                "CREATE TABLE d.%s (k UInt64, v String) ENGINE = KeeperMap('/%1$s') PRIMARY KEY k".formatted(table));
        for (int first = 0; first < rows; first += rowsPerInsert) {
            clickHouse.query("INSERT INTO d.%s SELECT number, repeat('x', %s) FROM numbers(%s, %s)"
                    .formatted(table, rowBytes, first, rowsPerInsert));
        }
    }

    @Tag("release")
    @Test
    void fallsBackFromCompression() throws Exception {
        ClickHouseProcess clickHouse =
                start(ENSEMBLE.processes().addresses(), "<use_compression>true</use_compression>");
        assertEquals("0", clickHouse.query("SELECT generateSerialID('compressed')"));
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"use_xid_64", "pass_opentelemetry_tracing_context"})
    void theLogNamesAnUnsupportedOption(String option) throws Exception {
        ClickHouseProcess clickHouse =
                start(ENSEMBLE.processes().addresses().subList(0, 1), "<%s>true</%1$s>".formatted(option));
        assertThrows(StatementException.class, () -> clickHouse.query("SELECT generateSerialID('refused')"));
        Await.until("a log line", () -> ENSEMBLE.server(0).log().contains("turn off " + option));
    }
}
