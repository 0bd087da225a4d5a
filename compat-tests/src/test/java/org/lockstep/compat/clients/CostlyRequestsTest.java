package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Requests whose cost is out of proportion to their size: their sender gets an error, the server goes on, and so do its other
 * clients.
 */
@Tag("slow")
@Tag("release")
class CostlyRequestsTest {
    private static final int AUTH_XID = -4;
    private static final int SET_WATCHES_XID = -8;
    private static final int EVENT_XID = -1;
    private static final int LARGE_BYTES = 900_000;
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    /** It goes through gigabytes of names: the optimising compiler pays. */
    @RegisterExtension
    static final ServerExtension SERVER = new ServerExtension(options -> options.jvmFlag("-XX:TieredStopAtLevel=4")
            .set("watchBytes", "64m").set("ephemeralBytes", "85m"));

    private final List<RawClient> clients = new ArrayList<>();
    private Bystander bystander;
    private long pid;

    @BeforeEach
    void startBystander() throws Exception {
        pid = SERVER.server().pid();
        bystander = new Bystander(SERVER);
    }

    @AfterEach
    void theOthersWereServed() throws Exception {
        try {
            bystander.assertServed();
            assertTrue(SERVER.server().isAlive());
            assertEquals(pid, SERVER.server().pid());
        } finally {
            bystander.close();
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void moreIdentitiesThanAConnectionMayHave() throws Exception {
        RawClient client = session();
        int proven = 0;
        while (proven < 500 && authenticate(client, "user" + proven + ":secret").getErr() == Code.OK.intValue()) {
            proven++;
        }
        assertEquals(64 - 1, proven, "its address is one, too");
        assertTrue(client.isClosedByServer(), "as after any failed authentication");
    }

    @Test
    void identitiesLargerThanAConnectionMayHave() throws Exception {
        byte[] noText = new byte[LARGE_BYTES];
        Arrays.fill(noText, (byte) 0xff); // each of them would become three bytes
        for (byte[] proof : List.of(noText, "u".repeat(LARGE_BYTES).getBytes(StandardCharsets.UTF_8))) {
            RawClient client = session();
            client.send(AUTH_XID, OpCode.auth, new AuthPacket(0, "digest", proof));
            client.send(1, OpCode.sync, new SyncRequest("/"));
            assertEquals(Code.AUTHFAILED.intValue(), client.readReply().getErr());
            assertTrue(client.isClosedByServer());
        }
    }

    @Test
    void entriesThatEachStandForManyIdentities() throws Exception {
        RawClient client = session();
        for (int i = 0; i < 60; i++) {
            assertEquals(0, authenticate(client, "user" + i + ":secret").getErr());
        }
        List<ACL> acl = new ArrayList<>();
        for (int perms = 0; perms < 60_000; perms++) {
            acl.add(new ACL(perms, new Id("auth", "")));
        }
        assertRefused(client, new CreateRequest("/many", new byte[0], acl, 0));
        assertRefused(client, new CreateRequest("/16", new byte[0], acl.subList(0, 16), 0));
        client.send(7, OpCode.create, new CreateRequest("/16", new byte[10_000], acl.subList(0, 16), 0));
        assertEquals(0, client.readReply().getErr(), "960 entries of a large request");
    }

    @Test
    void entriesWhoseHashesCollide() throws Exception {
        List<ACL> acl = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            StringBuilder user = new StringBuilder();
            for (int bit = 0; bit < 15; bit++) {
                user.append((i >> bit & 1) == 0 ? "Aa" : "BB");
            }
            acl.add(new ACL(Perms.READ, new Id("digest", user + ":x")));
        }
        RawClient client = session();
        client.send(1, OpCode.create, new CreateRequest("/collide", new byte[0], acl, 0));
        assertEquals(0, client.readReply().getErr());
    }

    /** What a request that fails brings along is forgotten: together these lists are larger than the server's memory. */
    @Test
    void largeListsOfRequestsThatFail() throws Exception {
        RawClient client = session();
        for (int i = 0; i < 300; i++) {
            String user = i + "u".repeat(LARGE_BYTES);
            List<ACL> acl = List.of(new ACL(Perms.ALL, new Id("digest", user + ":x")));
            client.send(i, OpCode.create, new CreateRequest("/nobody/child", new byte[0], acl, 0));
            assertEquals(Code.NONODE.intValue(), client.readReply().getErr());
        }
    }

    @Test
    void watchesOnLargeNamesOfNodesThatDoNotExist() throws Exception {
        int refused = 0;
        for (int round = 0; round < 5; round++) {
            RawClient client = session();
            try {
                for (int i = 0; i < 30; i++) { // less than one connection may have, so that the first ones fill the budget
                    client.send(i, OpCode.exists, new ExistsRequest("/" + round + "-" + i + "x".repeat(LARGE_BYTES), true));
                    assertEquals(Code.NONODE.intValue(), client.readReply().getErr());
                }
            } catch (EOFException disconnected) {
                refused++;
            }
        }
        assertEquals(3, refused, "64 MB hold the watches of two connections, and no newcomer displaces them");
        RawClient modest = session();
        modest.send(1, OpCode.exists, new ExistsRequest("/modest", true));
        assertEquals(Code.NONODE.intValue(), modest.readReply().getErr(), "who has few watches can always have one more");
    }

    @Test
    void aClientThatComesBackToVeryManyWatches() throws Exception {
        RawClient client = session();
        List<String> gone = IntStream.range(0, 20_000).mapToObj(i -> "/gone-" + i).toList();
        List<String> awaited = IntStream.range(0, 20_000).mapToObj(i -> "/awaited-" + i).toList();
        client.send(SET_WATCHES_XID, OpCode.setWatches, new SetWatches(0, gone, awaited, List.of()));
        client.send(1, OpCode.exists, new ExistsRequest("/", false));
        for (int i = 0; i < gone.size(); i++) {
            assertEquals(EVENT_XID, client.readReply().getXid());
        }
        assertEquals(SET_WATCHES_XID, client.readReply().getXid());
        assertEquals(1, client.readReply().getXid(), "what is sent behind it is answered behind it");
        for (String path : List.of(awaited.get(0), awaited.get(19_999))) {
            client.send(2, OpCode.create, new CreateRequest(path, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
            assertEquals(EVENT_XID, client.readReply().getXid());
            assertEquals(2, client.readReply().getXid());
        }
    }

    /** Each of these lists would take 4 MB out of a request of 4 kB, and many of them are applied at once. */
    @Test
    void manySmallRequestsThatEachStandForMuch() throws Exception {
        RawClient client = session();
        assertEquals(0, authenticate(client, "u".repeat(15_900) + ":secret").getErr());
        List<ACL> acl = new ArrayList<>();
        for (int perms = 0; perms < 250; perms++) {
            acl.add(new ACL(perms, new Id("auth", "")));
        }
        for (int i = 0; i < 500; i++) {
            client.send(i, OpCode.create, new CreateRequest("/much" + i, new byte[0], acl, 0));
        }
        for (int i = 0; i < 500; i++) {
            assertEquals(Code.INVALIDACL.intValue(), client.readReply().getErr());
        }
    }

    @Test
    void readsBelowParentsWithLargeNames() throws Exception {
        RawClient client = session();
        for (int i = 0; i < 400; i++) {
            client.send(i, OpCode.exists, new ExistsRequest("/" + i + "x".repeat(LARGE_BYTES) + "/child", false));
            assertEquals(Code.NONODE.intValue(), client.readReply().getErr());
        }
    }

    /** Together the names are nearly as large as the server's memory. */
    @Test
    void aListingAsLargeAsTheHeap() throws Exception {
        RawClient client = session();
        client.send(0, OpCode.create, new CreateRequest("/large", null, OPEN_ACL_UNSAFE, 0));
        assertEquals(0, client.readReply().getErr());
        for (int i = 1; i <= 250; i++) {
            client.send(i, OpCode.create, new CreateRequest("/large/" + i + "x".repeat(LARGE_BYTES), null, OPEN_ACL_UNSAFE, 0));
            assertEquals(0, client.readReply().getErr());
        }
        client.send(251, OpCode.getChildren, new GetChildrenRequest("/large", false));
        assertEquals(250, countNames(client));
    }

    @Test
    void aListingOfManyChildrenWhileSomeAreDeleted() throws Exception {
        RawClient writer = session();
        Set<String> names = new HashSet<>();
        writer.send(0, OpCode.create, new CreateRequest("/wide", null, OPEN_ACL_UNSAFE, 0));
        assertEquals(0, writer.readReply().getErr());
        while (names.size() < 40_000) {
            for (int i = 0; i < 500; i++) {
                String name = names.size() + "n".repeat(names.size() % 2 == 0 ? 400 : 600); // only the shorter ones fit into a key
                names.add(name);
                writer.send(i, OpCode.create, new CreateRequest("/wide/" + name, null, OPEN_ACL_UNSAFE, 0));
            }
            for (int i = 0; i < 500; i++) {
                assertEquals(0, writer.readReply().getErr());
            }
        }
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("jute.maxbuffer", Integer.toString(32 << 20));
        ZooKeeper zk = SERVER.closeLater(new ZooKeeper(SERVER.connectString(), SESSION_TIMEOUT_MILLIS, event -> { }, config));
        assertTrue(names.equals(new HashSet<>(zk.getChildren("/wide", false))));

        RawClient slow = session();
        slow.send(1, OpCode.getChildren, new GetChildrenRequest("/wide", false));
        Await.until("the listing has begun", () -> slow.socket().getInputStream().available() > 0);
        for (String name : List.copyOf(names).subList(0, 200)) {
            writer.send(1, OpCode.delete, new DeleteRequest("/wide/" + name, -1));
            assertEquals(0, writer.readReply().getErr());
        }
        assertEquals(40_000, countNames(slow), "as of the moment of the read");
    }

    /** Reads a listing without keeping it. */
    private static int countNames(RawClient client) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(client.socket().getInputStream()));
        long left = in.readInt();
        in.skipNBytes(Integer.BYTES + Long.BYTES);
        assertEquals(0, in.readInt(), "the error code");
        int count = in.readInt();
        left -= 3 * Integer.BYTES + Long.BYTES;
        for (int i = 0; i < count; i++) {
            left -= Integer.BYTES + in.readNBytes(in.readInt()).length;
        }
        assertEquals(0, left);
        return count;
    }

    /** Where they stayed where they were made, no room in one piece was left between them, with half of the heap free. */
    @Test
    void largeListingsBetweenLargeNamesThatStay() throws Exception {
        RawClient lister = session();
        lister.send(0, OpCode.create, new CreateRequest("/between", null, OPEN_ACL_UNSAFE, 0));
        assertEquals(0, lister.readReply().getErr());
        List<RawClient> holders = List.of(session(), session(), session(), session(), session());
        for (int i = 1; i <= 50; i++) {
            String name = i + "x".repeat(LARGE_BYTES);
            RawClient holder = holders.get(i % holders.size());
            holder.send(1, OpCode.exists, new ExistsRequest("/watched" + name, true));
            assertEquals(Code.NONODE.intValue(), holder.readReply().getErr());
            holder.send(2, OpCode.create, new CreateRequest("/held" + name, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
            assertEquals(0, holder.readReply().getErr());
            lister.send(1, OpCode.create, new CreateRequest("/between/" + name, null, OPEN_ACL_UNSAFE, 0));
            assertEquals(0, lister.readReply().getErr());
            if (i % 10 == 0) {
                lister.send(3, OpCode.getChildren, new GetChildrenRequest("/between", false));
                assertEquals(i, countNames(lister));
            }
        }
        for (RawClient holder : holders) {
            holder.send(4, OpCode.closeSession, null);
            assertEquals(0, holder.readReply().getErr());
        }
    }

    /** These names are in memory for good, and again after each start: together they are larger than it. */
    @Test
    void ephemeralsAndContainersWithLargeNames() throws Exception {
        String end = "x".repeat(LARGE_BYTES);
        for (int opCode : new int[] {OpCode.create, OpCode.createContainer}) {
            RawClient client = session();
            int flags = (opCode == OpCode.create ? CreateMode.EPHEMERAL : CreateMode.CONTAINER).toFlag();
            int made = -1;
            int err = 0;
            while (made < 300 && err == 0) {
                made++;
                client.send(made, opCode, new CreateRequest("/" + made + end, null, OPEN_ACL_UNSAFE, flags));
                err = client.readReply().getErr();
            }
            assertEquals(Code.BADARGUMENTS.intValue(), err, made + " names of nearly a megabyte were taken, in 256 MB of heap");
            for (int i = 0; i < made; i++) {
                client.send(i, OpCode.delete, new DeleteRequest("/" + i + end, -1));
                assertEquals(0, client.readReply().getErr());
            }
        }
    }

    private static void assertRefused(RawClient client, CreateRequest request) throws IOException {
        client.send(1, OpCode.create, request);
        ReplyHeader reply = client.readReply();
        assertEquals(1, reply.getXid());
        assertEquals(Code.INVALIDACL.intValue(), reply.getErr());
    }

    private static ReplyHeader authenticate(RawClient client, String userAndPassword) throws IOException {
        client.send(AUTH_XID, OpCode.auth, new AuthPacket(0, "digest", userAndPassword.getBytes(StandardCharsets.UTF_8)));
        return client.readReply();
    }

    private RawClient session() throws IOException {
        RawClient client = new RawClient(SERVER.server());
        clients.add(client);
        client.handshake(SESSION_TIMEOUT_MILLIS);
        return client;
    }
}
