package org.lockstep.state.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.Rig;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A copy of another ensemble comes, follows it, and has the say at last; or goes again. */
class MigrationTest {
    private static final long COPY = 77;
    private static final long EPOCH = 7;
    private static final long ZXID = EPOCH << 32 | 5;
    private static final long CLIENT = 0x300_0000_0000_0009L;
    /** With this stack, so many levels overflow any recursion. A usual stack would need hundreds of megabytes of paths. */
    private static final int DEEP_LEVELS = 3000;
    private static final int SMALL_STACK_BYTES = 160 << 10;
    private static final AclList FOREIGN = AclList.of(List.of(new Acl(Perms.ALL, new Id("plugin", "x"))));

    private final MigrationRequest requests = new MigrationRequest();
    private Rig rig = new Rig();

    @BeforeEach
    void beSuper() {
        rig.identities = new Identities(List.of(DigestAuth.SUPER));
    }

    private int send(byte[] request) {
        return rig.apply(OpCode.MIGRATE, request);
    }

    private MigrationStatus status() {
        assertEquals(ErrorCode.OK, send(requests.status()));
        return rig.replyReader(MigrationStatus::read);
    }

    private static Node node(long zxid, int childCount, long owner, AclList acl) {
        return new Node(zxid, zxid, zxid, 1000, 1000, 0, childCount, 0, childCount, owner, acl, Rig.bytes("old"));
    }

    private byte[] batch() {
        requests.startLoad(COPY, 0, Map.of(CLIENT, 9000));
        requests.add("/", node(0, 2, 0, AclList.OPEN));
        requests.add("/zookeeper", node(0, 2, 0, AclList.OPEN));
        requests.add("/zookeeper/quota", node(0, 0, 0, AclList.OPEN));
        requests.add("/zookeeper/config", node(0, 0, 0, AclList.OPEN));
        requests.add("/a", node(EPOCH << 32 | 2, 1, 0, FOREIGN));
        requests.add("/a/mine", node(EPOCH << 32 | 3, 0, CLIENT, AclList.OPEN));
        return requests.load();
    }

    private void copy() {
        assertEquals(ErrorCode.OK, send(requests.begin(COPY, "server.1=old")));
        assertEquals(ErrorCode.OK, send(batch()));
        assertEquals(ErrorCode.OK, send(requests.loaded(COPY, ZXID, EPOCH, 6)));
    }

    private static byte[] transaction(long zxid, int type, Consumer<JuteWriter> fields) {
        JuteWriter out = new JuteWriter().writeLong(CLIENT).writeInt(1).writeLong(zxid).writeLong(2000).writeInt(type);
        fields.accept(out);
        return out.toByteArray();
    }

    private static byte[] create(long zxid, String path, int parentCversion) {
        return transaction(zxid, OpCode.CREATE, out -> out.writeString(path).writeBuffer(Rig.bytes("new")).writeAcls(Rig.OPEN)
                .writeBoolean(false).writeInt(parentCversion));
    }

    private void reopen() {
        rig.checkpoint();
        Rig next = new Rig(rig.base, StateOptions.DEFAULTS);
        next.identities = rig.identities;
        rig = next;
    }

    @Test
    void theNodesAreTheOldOnesUntilTheTakeoverAndAfterIt() {
        copy();
        assertEquals(List.of("plugin"), status().foreignSchemes());
        assertEquals(ErrorCode.NOT_READ_ONLY, rig.create("/b", "no"));
        assertEquals(EPOCH << 32 | 2, rig.stat("/a").czxid());
        assertEquals(Set.of("/a/mine"), rig.machine.ephemeralsOf(CLIENT));
        assertTrue(rig.machine.isForeign(CLIENT));
        reopen();
        List<byte[]> behind = List.of(create(ZXID, "/known", 3), create(ZXID + 1, "/a/b", 2));
        assertEquals(ErrorCode.OK, send(requests.apply(EPOCH, behind)));
        assertEquals(ZXID + 1, rig.stat("/a").pzxid());
        assertEquals(2, rig.stat("/a").numChildren());
        assertEquals(Set.of("a", "zookeeper"), rig.children("/"));
        assertEquals(ErrorCode.BAD_VERSION, send(requests.apply(EPOCH, List.of(create(ZXID + 3, "/gap", 3)))));

        assertEquals(ErrorCode.BAD_VERSION, send(requests.takeOver(ZXID)));
        assertEquals(ErrorCode.OK, send(requests.takeOver(ZXID + 1)));
        assertEquals(Phase.TAKEN_OVER, status().phase());
        long before = rig.machine.lastZxid();
        assertTrue(before > EPOCH + 1 << 32, "a client of the old ensemble may have seen the first zxid of a later epoch");
        assertEquals(ErrorCode.OK, rig.create("/b", "yes"));
        assertTrue(rig.stat("/b").czxid() > before);
        reopen();
        rig.machine.beginView(2, 0);
        assertTrue(rig.machine.lastZxid() >>> 32 > before >>> 32, "the next view has zxids of its own");
        assertEquals(ErrorCode.OK, rig.closeSession(CLIENT));
        assertEquals(ErrorCode.NO_NODE, rig.exists("/a/mine"));
    }

    /** At level 6 the statistics lack the leaves, because a server of 0.7.0 that applies the same log must come to the same znode. */
    @Tag("slow")
    @Tag("release")
    @Test
    void aQuotaOnATooLargeSubtreeIsCountedInFullOnlyFromLevel7() {
        copy();
        rig.machine.useOptions(6, StateOptions.DEFAULTS);
        long zxid = ZXID;
        for (int i = 0; i < 36; i++) {
            String parent = "/a/" + "n".repeat(1_000_000) + i;
            send(requests.apply(EPOCH, List.of(create(++zxid, parent, -1), create(++zxid, parent + "/leaf", -1))));
        }
        String stats = "/zookeeper/quota/a/zookeeper_stats";
        send(requests.apply(EPOCH, List.of(create(++zxid, "/zookeeper/quota/a", -1), create(++zxid, stats, -1))));
        assertTrue(rig.reply.quotaTooLarge);
        assertEquals("count=38,bytes=114", rig.data(stats));

        rig.machine.useOptions(7, StateOptions.DEFAULTS);
        byte[] delete = transaction(++zxid, OpCode.DELETE, out -> out.writeString(stats));
        send(requests.apply(EPOCH, List.of(delete, create(++zxid, stats, -1))));
        assertFalse(rig.reply.quotaTooLarge);
        assertEquals("count=74,bytes=222", rig.data(stats));
    }

    @Test
    void whatComesTwiceChangesNothing() {
        copy();
        send(requests.apply(EPOCH, List.of(create(ZXID + 1, "/a/b", 2))));
        MigrationStatus before = status();
        assertEquals(ErrorCode.OK, send(requests.begin(COPY, "server.1=old")));
        assertEquals(ErrorCode.OK, send(batch()));
        assertEquals(ErrorCode.OK, send(requests.clear(COPY, 100)));
        assertEquals(ErrorCode.OK, send(requests.loaded(COPY, ZXID, EPOCH, 6)));
        assertEquals(ErrorCode.OK, send(requests.apply(EPOCH, List.of(create(ZXID + 1, "/a/b", 2)))));
        assertEquals(before, status());
    }

    /** Who follows tells how old the copy is; with two of them the younger age counts. */
    @Test
    void howOldTheCopyIsGoesWithIt() {
        copy();
        assertEquals(0, status().currentMillis());
        assertEquals(ErrorCode.OK, send(requests.status(300)));
        long current = status().currentMillis();
        assertEquals(rig.timeMillis - 300, current);
        assertEquals(ErrorCode.OK, send(requests.status(90_000)));
        reopen();
        assertEquals(current, status().currentMillis());
    }

    @Test
    void aDifferentDigestShowsForGood() {
        copy();
        byte[] wrong = transaction(ZXID + 1, OpCode.ERROR, out ->
                out.writeInt(-101).writeInt(TreeDigest.VERSION).writeLong(12345));
        byte[] right = transaction(ZXID + 2, OpCode.ERROR,
                out -> out.writeInt(-101).writeInt(TreeDigest.VERSION).writeLong(status().digest()));
        assertEquals(ErrorCode.OK, send(requests.apply(EPOCH, List.of(wrong, right))));
        assertEquals(ZXID + 1, status().differsZxid());
        assertEquals(ZXID + 2, status().comparedZxid());
    }

    @Test
    void calledOffItIsAsIfNothingHadBeen() {
        String fresh = rig.children("/") + " " + rig.stat("/");
        copy();
        assertEquals(ErrorCode.OK, send(requests.cancel()));
        while (status().phase() == Phase.CANCELLING) {
            assertEquals(ErrorCode.OK, send(requests.clear(0, 1)));
        }
        assertEquals(fresh, rig.children("/") + " " + rig.stat("/"));
        assertEquals(-1, rig.machine.sessionTimeoutMillis(CLIENT));
        reopen();
        assertEquals(ErrorCode.BAD_VERSION, send(requests.begin(COPY, "server.1=old")),
                "a request that was held up brings nothing back");
        assertEquals(ErrorCode.OK, rig.create("/b", "yes"));
        assertEquals(ErrorCode.NOT_EMPTY, send(requests.begin(COPY + 1, "server.1=old")));
    }

    /** Copies a tree, and then creates these znodes as the old ensemble's transactions. Returns the last zxid. */
    private long copyAndCreate(List<String> paths) {
        copy();
        long zxid = ZXID;
        for (String path : paths) {
            assertEquals(ErrorCode.OK, send(requests.apply(EPOCH, List.of(create(++zxid, path, -1)))));
        }
        return zxid;
    }

    private static List<String> deepChain() {
        return IntStream.rangeClosed(1, DEEP_LEVELS).mapToObj("/d"::repeat).toList();
    }

    private int sendOnSmallStack(byte[] request) throws Exception {
        FutureTask<Integer> result = new FutureTask<>(() -> send(request));
        new Thread(null, result, "small-stack", SMALL_STACK_BYTES).start();
        return result.get();
    }

    /** Servers of two releases apply the same steps, so the order must never change. */
    @Test
    void clearingDeletesChildrenFirstAndSiblingsByName() {
        copyAndCreate(List.of("/b", "/b/y", "/b/x", "/b/x/1", "/b-", "/zookeeper/quota/b", "/zz"));
        List<String> left = new ArrayList<>(List.of("/a/mine", "/a", "/b/x/1", "/b/x", "/b/y", "/b", "/b-", "/zookeeper/quota/b", "/zz"));
        assertEquals(ErrorCode.OK, send(requests.cancel()));
        while (!left.isEmpty()) {
            assertEquals(ErrorCode.OK, send(requests.clear(0, 1)));
            assertEquals(ErrorCode.NO_NODE, rig.exists(left.remove(0)));
            left.forEach(path -> assertEquals(ErrorCode.OK, rig.exists(path), path));
        }
    }

    @Test
    void theCopyOfAVeryDeepTreeCanBeCancelled() throws Exception {
        copyAndCreate(deepChain());
        assertEquals(ErrorCode.OK, send(requests.cancel()));
        while (status().phase() == Phase.CANCELLING) {
            assertEquals(ErrorCode.OK, sendOnSmallStack(requests.clear(0, 1000)));
        }
        assertEquals(Set.of("zookeeper"), rig.children("/"));
    }

    /** Only a damaged ensemble deletes a znode that has children. */
    @Test
    void aVeryDeepSubtreeGoesWithItsDeletedTop() throws Exception {
        long zxid = copyAndCreate(deepChain());
        byte[] delete = transaction(zxid + 1, OpCode.DELETE, out -> out.writeString("/d"));
        assertEquals(ErrorCode.OK, sendOnSmallStack(requests.apply(EPOCH, List.of(delete))));
        assertEquals(Set.of("a", "zookeeper"), rig.children("/"));
        assertEquals(5, rig.countBelow("/"));
    }

    @Test
    void onlyTheSuperUserMay() {
        rig.identities = Identities.NONE;
        assertEquals(ErrorCode.NO_AUTH, send(requests.begin(COPY, "server.1=old")));
    }
}
