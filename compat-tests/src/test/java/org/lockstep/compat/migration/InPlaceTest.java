package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/** Lockstep is started where ZooKeeper ran, on its port and its data, while the clients wait for their server to come back. */
@Tag("slow")
class InPlaceTest {
    /** The session has to outlast three starts of a server, however slow. */
    private static final int TIMEOUT_MILLIS = 400_000;
    private static final int ANSWER_MILLIS = 10_000;

    @TempDir
    private Path directory;

    static List<String> versions() {
        return ApacheVersions.tried();
    }

    private ServerOptions options() {
        return InProcessServer.embed(new ServerOptions(directory)).heapMegabytes(256).set("snapCount", "60")
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void clientsGoOnWithTheirSessionsAndFindEverything(String version) throws Exception {
        ServerOptions first = options().jvmFlag("-Dzookeeper.extendedTypesEnabled=true");
        boolean hasContainers = !version.startsWith("3.4.");
        try (ServerProcess apache = ApacheVersions.server(version, first);
                ServerProcess lockstep = new LockstepProcess(options().port(apache.port()))) {
            apache.start();
            ZooKeeper client = new ZooKeeper(patient(apache.connectString()), TIMEOUT_MILLIS, event -> { });
            try {
                EveryKind.make(client, "/first", hasContainers);
                apache.stop();
                apache.start();
                awaitConnection(client);
                EveryKind.make(client, "/second", hasContainers);
                Map<String, String> before = TreeText.of(client);
                long session = client.getSessionId();
                apache.kill();

                lockstep.start();

                awaitConnection(client);
                TreeText.assertSame(before, TreeText.of(client));
                assertEquals(session, client.getSessionId());
                assertTrue(lockstep.log().contains("Took over"), lockstep.logTail());
                assertEquals("/first/queue/n-0000000012", client.create("/first/queue/n-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL));
                before = TreeText.of(client);
                lockstep.stop();
                Path back = directory.resolve("back");
                Exporter.write(lockstep.dataDir(), lockstep.dataDir(), back, Progress.lines(line -> { }));
                ServerOptions last = options().port(apache.port()).set("dataDir", back.toString())
                        .jvmFlag("-Dzookeeper.extendedTypesEnabled=true");
                try (ServerProcess newer = version.equals(ApacheVersions.NEWEST) ? ApacheVersions.server(version, last)
                        : new ApacheProcess(last)) {
                    newer.start();
                    awaitConnection(client);
                    TreeText.assertSame(before, TreeText.of(client));
                    assertEquals(session, client.getSessionId());
                    client.create("/after", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                    String mntr = newer.word("mntr");
                    assertTrue(mntr.contains("zk_digest_mismatches_count\t0"), mntr);
                }
            } finally {
                client.close();
            }
        }
    }

    /**
     * The same server many times: a client waits for an answer for the session's timeout divided by their number. A server that stops or starts
     * may give none, and the session would be over before the next attempt.
     */
    private static String patient(String server) {
        return String.join(",", Collections.nCopies(TIMEOUT_MILLIS / ANSWER_MILLIS, server));
    }

    /** The client's state is no guide: it can still say CONNECTED after a quick restart, while the client fails its requests. */
    private static void awaitConnection(ZooKeeper client) throws Exception {
        TwoEnsembles.until("the client has reconnected", () -> {
            try {
                return client.exists("/", false) != null;
            } catch (KeeperException.ConnectionLossException notYet) {
                return false;
            }
        });
    }
}
