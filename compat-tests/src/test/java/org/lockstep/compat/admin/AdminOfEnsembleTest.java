package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.wire.door.FreePorts;

/** The admin servers of two ensembles of two, one of each kind; and what probes are told when a member is lost. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("release")
class AdminOfEnsembleTest {
    private static final Map<Kind, EnsembleProcesses> ENSEMBLES = new HashMap<>();
    private static final Map<Kind, List<Integer>> PORTS = new HashMap<>();
    private static final Map<Kind, List<Integer>> JMX_PORTS = new HashMap<>();
    private static final Map<Kind, Integer> LEADERS = new HashMap<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void startBoth() throws Exception {
        for (Kind kind : Kind.values()) {
            List<Integer> ports = new ArrayList<>();
            List<Integer> jmxPorts = new ArrayList<>();
            PORTS.put(kind, ports);
            JMX_PORTS.put(kind, jmxPorts);
            ENSEMBLES.put(kind, new EnsembleProcesses(kind, 2, EnsembleProcesses.Place.LOOPBACK,
                    Files.createDirectories(directory.resolve(kind.name())), options -> {
                ports.add(FreePorts.next());
                jmxPorts.add(FreePorts.next());
                Jmx.flags(jmxPorts.get(jmxPorts.size() - 1)).forEach(options::jvmFlag);
                options.patient().heapMegabytes(128).set("admin.enableServer", "true").set("admin.serverAddress", "127.0.0.1")
                        .set("admin.serverPort", Integer.toString(ports.get(ports.size() - 1)));
            }));
            ENSEMBLES.get(kind).launch();
        }
        for (Kind kind : Kind.values()) {
            ENSEMBLES.get(kind).awaitServing(PATIENCE);
            LEADERS.put(kind, ENSEMBLES.get(kind).leader(PATIENCE));
            for (int i = 0; i < 2; i++) {
                AdminHttp.awaitListening(ENSEMBLES.get(kind).server(i), PORTS.get(kind).get(i));
            }
        }
    }

    @AfterAll
    static void stopBoth() {
        ENSEMBLES.values().forEach(EnsembleProcesses::close);
    }

    /** @param rank 0 for the leader */
    private static int index(Kind kind, int rank) {
        return rank == 0 ? LEADERS.get(kind) : 1 - LEADERS.get(kind);
    }

    private static int port(Kind kind, int rank) {
        return PORTS.get(kind).get(index(kind, rank));
    }

    /** @param awaited part of the name of the last bean that comes in this state */
    private static void assertSameBeans(int rank, String awaited) throws Exception {
        int apache = index(Kind.APACHE, rank);
        int lockstep = index(Kind.LOCKSTEP, rank);
        try (Jmx expected = new Jmx(JMX_PORTS.get(Kind.APACHE).get(apache));
                Jmx own = new Jmx(JMX_PORTS.get(Kind.LOCKSTEP).get(lockstep))) {
            expected.await(ENSEMBLES.get(Kind.APACHE).server(apache), awaited);
            own.await(ENSEMBLES.get(Kind.LOCKSTEP).server(lockstep), awaited);
            JmxComparison.assertSame(expected, apache + 1, own, lockstep + 1);
        }
    }

    @Order(1)
    @Test
    void sameBeans() throws Exception {
        assertSameBeans(0, "name2=Leader,name3=InMemoryDataTree");
        assertSameBeans(1, "name2=Follower,name3=InMemoryDataTree");
    }

    @Order(3)
    @Test
    void sameBeansWithoutAQuorum() throws Exception {
        ENSEMBLES.forEach((kind, ensemble) -> ensemble.server(LEADERS.get(kind)).kill());
        assertSameBeans(1, "name2=LeaderElection");
    }

    /** Of two servers, both are needed. */
    @Order(1)
    @Test
    void thePageKnowsEverybody() throws Exception {
        for (int rank = 0; rank < 2; rank++) {
            JsonNode status = AdminHttp.JSON.readTree(AdminHttp.get(port(Kind.LOCKSTEP, rank), "/page/status").body());
            assertEquals(index(Kind.LOCKSTEP, rank) + 1, status.get("id").intValue());
            assertEquals("no", status.at("/restart/answer").textValue());
            for (JsonNode server : status.get("servers")) {
                assertTrue(server.get("in_view").booleanValue());
                boolean leads = server.get("id").intValue() == index(Kind.LOCKSTEP, 0) + 1;
                assertEquals(leads ? "leader" : "follower", server.get("state").textValue(), status.toString());
            }
        }
    }

    /** Each server tells what all of them do, the disks of the others included, and the script shows it. */
    @Order(1)
    @Test
    void anyServerTellsOfAll(@TempDir Path scripts) throws Exception {
        for (int rank = 0; rank < 2; rank++) {
            int port = port(Kind.LOCKSTEP, rank);
            JsonNode servers = AdminHttp.command(port, "ensemble").get("servers");
            while (!servers.findValues("figures").stream().allMatch(figures -> figures.has("flushes"))) {
                assertTrue(ENSEMBLES.get(Kind.LOCKSTEP).server(1 - rank).isAlive());
                Thread.sleep(20);
                servers = AdminHttp.command(port, "ensemble").get("servers");
            }
            assertEquals("no", servers.get(1).at("/figures/restart/answer").textValue());
            ScriptRunner.Run shown = new ScriptRunner(scripts, "zkTop.sh").run("-n", "1", "127.0.0.1:" + port);
            assertEquals(0, shown.code(), shown.toString());
            assertTrue(shown.out().matches("(?s)id .*\\n1 +127.0.0.1 +(leader|follower) +no .*\\n2 +127.0.0.1 +(leader|follower) +no .*"
                    + "requests/s  busiest znodes.*"), shown.toString());
        }
        for (String wrong : List.of("127.0.0.1:99999", "not a host:80")) {
            ScriptRunner.Run refused = new ScriptRunner(scripts, "zkTop.sh").run("-n", "1", wrong);
            assertEquals(3, refused.code(), refused.toString());
            assertTrue(refused.err().contains("is no address"), refused.toString());
        }
    }

    /** To restart the one that is left would help nobody, and clients cannot write there. */
    @Order(2)
    @Test
    void whoHasNoViewIsAliveAndNotReady() throws Exception {
        int port = port(Kind.LOCKSTEP, 1);
        assertEquals(200, AdminHttp.get(port, "/health/ready").statusCode());
        ENSEMBLES.get(Kind.LOCKSTEP).server(LEADERS.get(Kind.LOCKSTEP)).kill();
        Await.until("the server is not ready", () -> AdminHttp.get(port, "/health/ready").statusCode() != 200);
        assertEquals(503, AdminHttp.get(port, "/health/ready").statusCode());
        assertEquals(200, AdminHttp.get(port, "/health/live").statusCode());
        assertTrue(AdminHttp.command(port, "ruok").get("error").textValue().contains("not currently serving requests"));
        JsonNode status = AdminHttp.JSON.readTree(AdminHttp.get(port, "/page/status").body());
        assertEquals("no", status.at("/restart/answer").textValue());
        assertTrue(status.findValues("figures").stream().noneMatch(figures -> figures.has("restart")), status.toString());
    }
}
