package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.wire.BulkSession;

/** Moves from stock servers that would lose something: each is refused by its name, and goes well once that is seen to. */
@Tag("slow")
class MigrationTrapsTest {
    private static final int EQUAL = 0;
    private static final int DIFFERENT = 4;
    private static final int FAILED = 17;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private int calls;

    private Running start(TwoEnsembles ensembles, String command, String... more) throws IOException {
        return new ScriptRunner(Files.createDirectories(directory.resolve("call-" + ++calls)), "zkMigrate.sh")
                .environment("ZK_MIGRATE_PASSWORD_FILE", ensembles.password())
                .start(command, command, Stream.concat(Stream.of("--to", ensembles.early()), Stream.of(more)).toArray(String[]::new));
    }

    private void assertRefused(String why, TwoEnsembles ensembles, String command, String... more) throws Exception {
        try (Running tool = start(ensembles, command, more)) {
            ScriptRunner.Run run = tool.await();
            assertEquals(FAILED, run.code(), run::toString);
            assertTrue(run.err().contains(why), run::toString);
        }
    }

    /** Follows until {@code status} ends so, and no longer; returns what the tool has said. */
    private String followUntil(int status, TwoEnsembles ensembles, ZooKeeper client) throws Exception {
        try (Running tool = start(ensembles, "follow", "--from", ensembles.addresses())) {
            TwoEnsembles.until("status " + status, () -> {
                client.setData("/", null, -1); // digests come with transactions
                return ensembles.call("status") == status;
            });
            return tool.said();
        }
    }

    @Test
    void aCutOverWantsEqualTreesKnownSchemesAndTheLastWrites() throws Exception {
        try (TwoEnsembles ensembles = new TwoEnsembles(directory, 0, old -> old.set("maxSessionTimeout", "90000")
                .jvmFlag("-Dfile.encoding=ISO-8859-1")
                .jvmFlag("-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.KeyAuthenticationProvider"),
                young -> InProcessServer.embed(young).set("watchBytes", "64k"))) {
            ensembles.start();
            ZooKeeper client = TwoEnsembles.connect(ensembles.addresses());
            aLeaderWithAnotherTree(ensembles, client);

            List<ACL> foreign = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id("key", "1"))));
            client.create("/foreign", null, foreign, CreateMode.PERSISTENT);
            followUntil(EQUAL, ensembles, client);
            try (BulkSession watcher = new BulkSession(new InetSocketAddress("127.0.0.1", ensembles.apache().server(0).port()))) {
                assertTrue(watcher.watch(List.of(), BulkSession.paths(0, 20_000)));
                assertRefused("exceed the new servers' limits", ensembles, "cutover", "--stop", ensembles.stopCommand());
                assertRefused("does not support: [key]", ensembles, "cutover", "--stop", ensembles.stopCommand(), "--unproven",
                        "--over-limits");
            }

            assertRefused("logs of 2 old voters are needed, but 0 can be read", ensembles, "cutover", "--stop", ensembles.stopCommand(),
                    "--foreign-acls");
            writesThatOnlyTheLogsHave(ensembles, client);
            client.close();
        }
    }

    /** In its encoding this name has other bytes: its digest is that of a tree which it does not send. */
    private void aLeaderWithAnotherTree(TwoEnsembles ensembles, ZooKeeper client) throws Exception {
        client.create("/\u00e4", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        String said = followUntil(DIFFERENT, ensembles, client);
        assertTrue(said.contains("WARNING: maxSessionTimeout is 90000 on the old servers"), said);
        assertFalse(said.contains("secureClientPort"), said);
        assertRefused("may be damaged", ensembles, "cutover", "--stop", ensembles.stopCommand(), "--unproven");
        client.delete("/\u00e4", -1); // so the old servers were not stopped
        assertEquals(0, ensembles.call("cancel"));
    }

    private void writesThatOnlyTheLogsHave(TwoEnsembles ensembles, ZooKeeper client) throws Exception {
        Set<EventType> heard = ConcurrentHashMap.newKeySet();
        client.getData(ZooDefs.CONFIG_NODE, event -> heard.add(event.getType()), null);
        client.create("/last", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        ensembles.apache().killAll();
        assertEquals(FAILED, ensembles.call("cutover", "--foreign-acls", "--unproven"));
        Path first = ensembles.apache().server(0).dataDir();
        assertEquals(FAILED, ensembles.call("cutover", "--foreign-acls", "--logs", first + "," + first + "/."));
        assertEquals(0, ensembles.call("cutover", "--foreign-acls", "--logs", ensembles.logs()));
        TwoEnsembles.until("who watches the list of servers hears of the new ones", () -> heard.contains(EventType.NodeDataChanged));
        assertEquals(client.getSessionId(), client.exists("/last", false).getEphemeralOwner());
    }

    @Tag("release")
    @Test
    void aServerWhoseWeightIsAQuorumMustStopAndGiveItsLog() throws Exception {
        try (TwoEnsembles ensembles = new TwoEnsembles(directory, 0, old -> old.set("group.1", "1:2:3").set("weight.1", "10"),
                InProcessServer::embed)) {
            ensembles.start();
            ZooKeeper client = TwoEnsembles.connect(ensembles.addresses());
            followUntil(EQUAL, ensembles, client);
            String lightLogs = ensembles.logs().split(",", 2)[1];
            assertRefused("logs of 3 old voters are needed", ensembles, "cutover", "--stop", ensembles.stopCommand(), "--logs", lightLogs);
            client.close();
            assertEquals(0, ensembles.call("cutover", "--stop", ensembles.stopCommand(), "--logs", ensembles.logs()));
        }
    }

    @Tag("release")
    @Test
    void serversThatAskEachOtherForProofsCannotBeFollowed() throws Exception {
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), """
                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
                QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="secret"; };
                """);
        try (TwoEnsembles ensembles = new TwoEnsembles(directory, 0, old -> old.set("quorum.auth.enableSasl", "true")
                .set("quorum.auth.learnerRequireSasl", "true").set("quorum.auth.serverRequireSasl", "true")
                .jvmFlag("-Dzookeeper.fips-mode=false").jvmFlag("-Djava.security.auth.login.config=" + jaas))) {
            ensembles.start();
            assertRefused("quorum.auth.*", ensembles, "follow", "--from", ensembles.addresses());
        }
    }
}
