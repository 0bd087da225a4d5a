package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures how long the sender of a request that once ended or froze a server waits for its answer, and how long another client
 * waits meanwhile: the worst of all tries, the very first included. A benchmark, so it runs only when it is named, and wants a quiet
 * machine.
 */
class CostlyRequestsByHand {
    private static final double PROMPT_MILLIS = 100;
    private static final int TRIES = 10;
    private static final int AUTH_XID = -4;
    private static final String LARGE = "x".repeat(900_000);

    @RegisterExtension
    static final ServerExtension SERVER = new ServerExtension(options -> options.heapMegabytes(512)
            .jvmFlag("-XX:TieredStopAtLevel=4").jvmFlag("-Dio.netty.leakDetection.level=disabled"));

    private final List<Long> waitsNanos = new ArrayList<>();
    private final Set<Code> answers = EnumSet.noneOf(Code.class);
    private Bystander bystander;
    private long quietNanos;

    @BeforeEach
    void startBystander() throws Exception {
        bystander = SERVER.closeLater(new Bystander(SERVER));
        bystander.takeSlowestNanos();
        Thread.sleep(1000);
        quietNanos = bystander.takeSlowestNanos();
    }

    @AfterEach
    void report(TestInfo test) throws Exception {
        double othersMillis = bystander.takeSlowestNanos() / 1e6;
        Collections.sort(waitsNanos);
        double worstMillis = waitsNanos.get(waitsNanos.size() - 1) / 1e6;
        System.out.printf("%s %s: %d tries, median %.1f ms, worst %.1f ms; the other client's worst %.1f ms for %.1f: %s%n",
                test.getDisplayName(), answers, waitsNanos.size(), waitsNanos.get(waitsNanos.size() / 2) / 1e6, worstMillis,
                othersMillis, quietNanos / 1e6, Math.max(worstMillis, othersMillis) <= PROMPT_MILLIS ? "met" : "MISSED");
    }

    @Test
    void entriesThatEachStandForManyIdentities() throws Exception {
        RawClient client = session();
        for (int i = 0; i < 60; i++) {
            client.send(AUTH_XID, OpCode.auth, new AuthPacket(0, "digest", ("user" + i + ":secret").getBytes(StandardCharsets.UTF_8)));
            assertEquals(0, client.readReply().getErr());
        }
        createsWith(client, 60_000, perms -> new ACL(perms, new Id("auth", "")));
    }

    @Test
    void entriesWhoseHashesCollide() throws Exception {
        createsWith(session(), 20_000, i -> new ACL(Perms.READ,
                new Id("digest", Integer.toBinaryString(1 << 15 | i).substring(1).replace("0", "Aa").replace("1", "BB") + ":x")));
    }

    @Test
    void aLargeIdentity() throws Exception {
        byte[] noText = new byte[1_000_000];
        Arrays.fill(noText, (byte) 0xff);
        for (int i = 0; i < TRIES; i++) {
            timed(session(), OpCode.auth, new AuthPacket(0, "digest", noText));
        }
        assertEquals(Set.of(Code.AUTHFAILED), answers);
    }

    @Test
    void largeListsOfRequestsThatFail() throws Exception {
        RawClient client = session();
        for (int i = 0; i < 100; i++) {
            List<ACL> acl = List.of(new ACL(Perms.ALL, new Id("digest", i + LARGE + ":x")));
            timed(client, OpCode.create, new CreateRequest("/nobody/child", null, acl, 0));
        }
        assertEquals(Set.of(Code.NONODE), answers);
    }

    @Test
    void watchesOnLargeNames() throws Exception {
        for (int clients = 0; clients < 10; clients++) {
            RawClient client = session();
            for (int i = 0; i < 150; i++) {
                timed(client, OpCode.exists, new ExistsRequest("/" + clients + "-" + i + LARGE, true));
            }
        }
        assertEquals(Set.of(Code.NONODE, Code.BADARGUMENTS), answers);
    }

    /** Nothing is wrong with it, so it is done. */
    @Test
    void aMultiDeepDown() throws Exception {
        RawClient client = session();
        StringBuilder path = new StringBuilder();
        for (int i = 0; i < 10_000; i++) {
            client.send(1, OpCode.create, new CreateRequest(path.append("/x").toString(), null, OPEN_ACL_UNSAFE, 0));
            assertEquals(0, client.readReply().getErr());
        }
        bystander.takeSlowestNanos();
        Record multi = new MultiOperationRecord(Collections.nCopies(40, Op.setData(path.toString(), new byte[1], -1)));
        for (int i = 0; i < TRIES; i++) {
            timed(client, OpCode.multi, multi);
        }
        assertEquals(Set.of(Code.OK), answers);
    }

    /** This is done, too, and those who do not read are dropped. Writes of others come behind it in the order. */
    @Test
    void theEndOfASessionWhoseNodesAreWatchedByClientsThatDoNotRead() throws Exception {
        String root = SERVER.newRoot("unread");
        RawClient owner = session();
        for (int from = 0; from < 60_000; from += 500) {
            owner.send(1, OpCode.multi, new MultiOperationRecord(IntStream.range(from, from + 500)
                    .mapToObj(i -> Op.create(root + "/" + "n".repeat(900) + i, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL)).toList()));
            assertEquals(0, owner.readReply().getErr());
        }
        assertEquals(60_000, SERVER.client().exists(root, false).getNumChildren());
        for (int i = 0; i < 12; i++) {
            RawClient deaf = session();
            deaf.send(1, OpCode.addWatch, new AddWatchRequest(root, AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            assertEquals(0, deaf.readReply().getErr());
        }
        bystander.takeSlowestNanos();
        timed(owner, OpCode.closeSession, null);
        assertEquals(Set.of(Code.OK), answers);
    }

    private void createsWith(RawClient client, int entries, IntFunction<ACL> entry) throws IOException {
        Record create = new CreateRequest("/costly", null, IntStream.range(0, entries).mapToObj(entry).toList(), 0);
        for (int i = 0; i < TRIES; i++) {
            timed(client, OpCode.create, create);
        }
        assertEquals(Set.of(Code.INVALIDACL), answers);
    }

    private void timed(RawClient client, int opCode, Record request) throws IOException {
        byte[] bytes = RawClient.request(opCode == OpCode.auth ? AUTH_XID : 1, opCode, request);
        long startNanos = System.nanoTime();
        client.write(bytes);
        answers.add(Code.get(client.readReply().getErr()));
        waitsNanos.add(System.nanoTime() - startNanos);
    }

    private static RawClient session() throws IOException {
        RawClient client = SERVER.closeLater(new RawClient(SERVER.server().host(), SERVER.server().port()));
        client.handshake(40_000);
        return client;
    }
}
