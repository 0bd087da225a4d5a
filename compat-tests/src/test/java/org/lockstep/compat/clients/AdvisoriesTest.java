package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.cli.SetQuotaCommand;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.JuteWriter;

/**
 * The flaws that ZooKeeper 3.9.7 has fixed. See also {@code SaslClientTest}, {@code MultiReadMemoryTest} and {@code
 * DeepTreeTest}.
 */
@Tag("slow")
class AdvisoriesTest {
    private static final int MAX_OPS = 10;
    private static final int MAX_RESPONSE_BYTES = 1000;

    @RegisterExtension
    static final ServerExtension SERVER =
            ServerExtension.embedded(options -> options.jvmFlag("-Dzookeeper.multiRead.maxOps=" + MAX_OPS)
                    .set("multiRead.maxResponseBytes", Integer.toString(MAX_RESPONSE_BYTES)));

    private static void create(ZooKeeper client, String path, byte[] data) throws Exception {
        client.create(path, data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** CVE-2026-100235. */
    @Test
    void writesThatArriveWithARevocationObeyIt() throws Exception {
        String path = SERVER.newRoot("revoked");
        create(SERVER.client(), path + "/old", null);
        JuteWriter burst = new JuteWriter();
        List<byte[]> requests = List.of(
                RawClient.request(1, OpCode.setACL, new SetACLRequest(path, READ_ACL_UNSAFE, -1)),
                RawClient.request(2, OpCode.setData, new SetDataRequest(path, null, -1)),
                RawClient.request(3, OpCode.create, new CreateRequest(path + "/new", null, OPEN_ACL_UNSAFE, 0)),
                RawClient.request(4, OpCode.delete, new DeleteRequest(path + "/old", -1)),
                RawClient.request(5, OpCode.setACL, new SetACLRequest(path, OPEN_ACL_UNSAFE, -1)));
        requests.forEach(request -> burst.writeRaw(request, 0, request.length));

        try (RawClient client = connect()) {
            client.write(burst.toByteArray());

            assertEquals(Code.OK, Code.get(client.receive().error()));
            for (int i = 1; i < requests.size(); i++) {
                assertEquals(Code.NOAUTH, Code.get(client.receive().error()));
            }
        }
    }

    /** CVE-2026-100235. The other client keeps trying to write, and to restore its permissions. */
    @Test
    void noWriteOfAnotherClientCommitsAfterARevocation() throws Exception {
        String path = SERVER.newRoot("contested");
        try (RawClient owner = connect();
                RawClient other = connect()) {
            int pairs = 200;
            for (int i = 0; i < pairs; i++) {
                other.send(2 * i + 1, OpCode.setData, new SetDataRequest(path, null, -1));
                other.send(2 * i + 2, OpCode.setACL, new SetACLRequest(path, OPEN_ACL_UNSAFE, -1));
                if (i == pairs / 2) {
                    owner.send(1, OpCode.setACL, new SetACLRequest(path, READ_ACL_UNSAFE, -1));
                }
            }

            RawClient.Reply revocation = owner.receive();
            assertEquals(Code.OK, Code.get(revocation.error()));
            for (int i = 0; i < 2 * pairs; i++) {
                RawClient.Reply write = other.receive();
                assertEquals(write.zxid() < revocation.zxid() ? Code.OK : Code.NOAUTH, Code.get(write.error()));
            }
        }
        assertEquals(READ_ACL_UNSAFE, SERVER.client().getACL(path, null));
    }

    private static RawClient connect() throws Exception {
        return RawClient.withSession(SERVER.server().port(), ServerExtension.SESSION_TIMEOUT_MILLIS);
    }

    /** CVE-2026-100302. */
    @Test
    void aMultiReadAboveEitherLimitFailsAndItsSessionGoesOn() throws Exception {
        ZooKeeper client = SERVER.client();
        String root = SERVER.newRoot("limits");
        Op empty = Op.getData(root);
        create(client, root + "/a", new byte[MAX_RESPONSE_BYTES / 2]);
        Op half = Op.getData(root + "/a");

        assertRefused(client, Collections.nCopies(MAX_OPS + 1, empty));
        assertRefused(client, List.of(half, half, Op.getChildren(root)));

        assertEquals(MAX_OPS, client.multi(Collections.nCopies(MAX_OPS, empty)).size());
        assertEquals(2, client.multi(List.of(half, half)).size());
    }

    /** As in ZooKeeper, which counts the length of a Java string. */
    @Test
    void aNameCountsInCharacters() throws Exception {
        ZooKeeper client = SERVER.client();
        String root = SERVER.newRoot("characters");
        create(client, root + "/" + "\u00e9\u4e2d".repeat((MAX_RESPONSE_BYTES - Integer.BYTES) / 2), null);
        assertEquals(1, client.multi(List.of(Op.getChildren(root))).size());

        create(client, root + "/a", null);
        assertRefused(client, List.of(Op.getChildren(root)));
    }

    /** CVE-2026-100302. */
    @Test
    void aListingThatWouldBeStreamedCountsAgainstAConfiguredLimit() throws Exception {
        ZooKeeper client = SERVER.client();
        String root = SERVER.newRoot("listing");
        for (int i = 0; i < 10; i++) {
            create(client, root + "/" + i + "n".repeat(900_000), null);
        }
        assertRefused(client, List.of(Op.getChildren(root)));
    }

    private static void assertRefused(ZooKeeper client, List<Op> reads) {
        assertThrows(KeeperException.BadArgumentsException.class, () -> client.multi(reads));
    }

    /** CVE-2026-100300. */
    @Test
    void malformedQuotasStopNeitherTheServerNorItsNextStart(@TempDir Path directory) throws Exception {
        byte[] valid = "count=1,bytes=1=;countHardLimit=1".getBytes(UTF_8);
        List<String> malformed = Arrays.asList(
                null,
                "junk",
                "=",
                "count",
                "count=,bytes=x",
                ",;=;",
                "count=99999999999999999999",
                "9".repeat(100_000),
                "count=1" + ";other=1".repeat(40));
        ServerOptions options = InProcessServer.embed(new ServerOptions(directory).set("enforceQuota", "true"));
        try (ServerProcess server = new LockstepProcess(options).start()) {
            ZooKeeper client = connect(server);
            create(client, "/zookeeper/quota-like", null);
            for (String parent : List.of("/zookeeper", "/zookeeper/quota-like")) {
                createQuotaNodes(client, parent, valid);
                client.delete(parent + "/zookeeper_limits", -1);
                create(client, parent + "/zookeeper_limits", null);
            }
            create(client, "/app", null);
            create(client, "/zookeeper/quota/app", null);
            for (String name : List.of("/zookeeper_limits", "/zookeeper_stats")) {
                assertBadQuota(client, Op.create("/zookeeper/quota" + name, valid, OPEN_ACL_UNSAFE, 0));
                String path = "/zookeeper/quota/app" + name;
                for (String text : malformed) {
                    assertBadQuota(client, Op.create(path, bytesOf(text), OPEN_ACL_UNSAFE, 0));
                }
                create(client, path, new byte[0]);
                for (String text : malformed) {
                    assertBadQuota(client, Op.setData(path, bytesOf(text), -1));
                }
            }
            create(client, "/app/before", new byte[10]);
            client.close();

            server.stop();
            server.start();

            client = connect(server);
            create(client, "/app/after", new byte[10]);
            Stat stat = client.setData("/app", new byte[10], -1);
            assertEquals(2, stat.getNumChildren());
            client.close();
            assertTrue(server.errors().isEmpty(), server::logTail);
        }
    }

    private static byte[] bytesOf(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }

    private static void assertBadQuota(ZooKeeper client, Op write) {
        assertThrows(KeeperException.BadArgumentsException.class, () -> client.multi(List.of(write)));
    }

    @Test
    void aQuotaIsAcceptedIfZooKeeperAcceptsIt(@TempDir Path directory) throws Exception {
        List<String> parts = List.of("count", "bytes=", "=", "=", ",", ";", "1", "-1", "x", " ", "count=7");
        Random random = new Random(1);
        try (ServerProcess server = new LockstepProcess(InProcessServer.embed(new ServerOptions(directory))).start()) {
            ZooKeeper client = connect(server);
            for (int i = 0; i < 1000; i++) {
                String text = random.ints(random.nextInt(5), 0, parts.size())
                        .mapToObj(parts::get)
                        .collect(Collectors.joining());
                KeeperException answer = assertThrows(
                        KeeperException.class,
                        () -> client.setData("/zookeeper/quota/none/zookeeper_limits", bytesOf(text), -1));
                assertEquals(
                        StatsTrack.isValidStatsData(bytesOf(text)) ? Code.NONODE : Code.BADARGUMENTS,
                        answer.code(),
                        text);
            }

            // A setquota that was cut off has left only its first znode. The next one must not report success.
            create(client, "/app", null);
            create(client, "/zookeeper/quota/app", null);
            create(client, "/zookeeper/quota/app/zookeeper_limits", bytesOf("count=5,bytes=-1"));
            assertThrows(
                    KeeperException.NoNodeException.class,
                    () -> SetQuotaCommand.createQuota(client, "/app", new StatsTrack("count=5,bytes=-1")));
            client.close();
        }
    }

    private static void createQuotaNodes(ZooKeeper client, String parent, byte[] data) throws Exception {
        create(client, parent + "/zookeeper_limits", data);
        create(client, parent + "/zookeeper_stats", data);
    }

    private static ZooKeeper connect(ServerProcess server) throws Exception {
        String address = server.connectString();
        return JavaClients.connect(
                address, states -> new ZooKeeper(address, ServerExtension.SESSION_TIMEOUT_MILLIS, states));
    }
}
