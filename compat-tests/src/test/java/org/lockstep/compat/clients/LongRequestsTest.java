package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.compat.clients.Concurrently.Action;

/** Long requests take turns with the others, who see nothing of them or all, at whichever server. */
@Tag("slow")
class LongRequestsTest {
    private static final int NODES = 6_000;
    private static final int WATCHERS = 150;
    private static final int EVENT_XID = -1;
    private static final int SESSION_MILLIS = 120_000;
    private static final byte[] EMPTY = {};

    /**
     * The writer's server reads as a server alone does: a read that waits to be fresh hardly ever meets half a request. Every read
     * at a standby would wait so.
     */
    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(0, options -> InProcessServer.embed(options).patient()
            .set("minSessionTimeout", Integer.toString(SESSION_MILLIS)).set("maxSessionTimeout", Integer.toString(SESSION_MILLIS))
            .set("reconfigEnabled", "true")
            .set("checkpointMillis", "100").set("reads", options.serverId() == 1 ? "local" : "linearizable")).withoutDemotions();

    @BeforeAll
    static void onlyLockstep() {
        assumeTrue(ServerExtension.isLockstep(), "elsewhere reads may be stale, and nothing takes turns");
    }

    private static ZooKeeper ownerOf(String parent) throws Exception {
        ZooKeeper zk = ENSEMBLE.client(0);
        zk.create(parent, EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        return zk;
    }

    /** They sort as their numbers do. */
    private static String child(String parent, int number) {
        return parent + "/\u00e4" + (1_000_000 + number);
    }

    private static List<String> children(String parent) {
        return IntStream.range(0, NODES).mapToObj(number -> child(parent, number)).toList();
    }

    private static List<Op> creates(String parent, CreateMode mode) {
        return children(parent).stream().map(path -> Op.create(path, EMPTY, OPEN_ACL_UNSAFE, mode)).toList();
    }

    private static List<Op> sets(String parent) {
        return children(parent).stream().map(path -> Op.setData(path, EMPTY, -1)).toList();
    }

    private interface Look {
        void through(ZooKeeper reader) throws Exception;
    }

    /** Each look is taken again and again at the writer's server and at another, and once more when the work is done. */
    private static void during(Action work, Look... looks) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<Callable<Void>> tasks = new ArrayList<>();
        for (Look look : looks) {
            for (ZooKeeper reader : List.of(ENSEMBLE.client(0), ENSEMBLE.client(1))) {
                tasks.add(Concurrently.task(() -> {
                    while (!done.get()) {
                        look.through(reader);
                    }
                    look.through(reader);
                }));
            }
        }
        tasks.add(Concurrently.task(() -> {
            try {
                work.run();
            } finally {
                done.set(true);
            }
        }));
        Concurrently.run(tasks);
    }

    /** The paths of the events below {@code parent}, as they come. */
    private static List<String> watch(ZooKeeper zk, String parent) throws Exception {
        List<String> heard = Collections.synchronizedList(new ArrayList<>());
        zk.addWatch(parent, event -> {
            if (event.getType() != EventType.None) {
                heard.add(event.getPath());
            }
        }, AddWatchMode.PERSISTENT_RECURSIVE);
        return heard;
    }

    @Test
    void aMultiIsSeenWholeAndOneThatFailsNotAtAll() throws Exception {
        ZooKeeper writer = ownerOf("/multi");
        writer.multi(creates("/multi", CreateMode.PERSISTENT));
        ZooKeeper watcher = ENSEMBLE.client(2);
        Events.fence(watcher);
        List<String> heard = watch(watcher, "/multi");
        List<String> expected = new ArrayList<>();
        List<Op> failing = new ArrayList<>(children("/multi").stream().map(path -> Op.delete(path, -1)).toList());
        failing.add(Op.check("/missing", -1));
        AtomicInteger acknowledged = new AtomicInteger();
        during(() -> {
            for (int round = 0; round < 3; round++) {
                assertThrows(KeeperException.NoNodeException.class, () -> writer.multi(failing));
                writer.multi(sets("/multi"));
                acknowledged.incrementAndGet();
                expected.addAll(children("/multi"));
            }
        }, reader -> {
            int known = acknowledged.get();
            int first = reader.exists(child("/multi", 0), false).getVersion();
            int last = reader.exists(child("/multi", NODES - 1), false).getVersion();
            assertTrue(known <= first && first <= last, "acknowledged " + known + ", first " + first + ", last " + last);
        }, reader -> assertEquals(NODES, reader.getAllChildrenNumber("/multi")));
        Events.fence(watcher);
        assertEquals(expected, heard);
    }

    @Test
    void theEphemeralsOfASessionGoAtOneMoment() throws Exception {
        ZooKeeper owner = ownerOf("/end");
        owner.multi(creates("/end", CreateMode.EPHEMERAL));
        ZooKeeper watcher = ENSEMBLE.client(0);
        List<String> heard = watch(watcher, "/end");
        during(owner::close, reader -> {
            if (!heard.isEmpty() || reader.exists(child("/end", 0), false) == null) {
                assertNull(reader.exists(child("/end", NODES - 1), false));
            }
        }, reader -> assertEquals(0, reader.exists("/end", false).getNumChildren() % NODES));
        Events.fence(watcher);
        assertEquals(children("/end"), heard);
    }

    /** The oldest child goes and a new one comes with each version of the parent, which so says what a listing must be. */
    @Test
    void listingsAndCountsAreExactWhileChildrenComeAndGo() throws Exception {
        ZooKeeper writer = ownerOf("/list");
        writer.multi(creates("/list", CreateMode.PERSISTENT));
        AtomicInteger changes = new AtomicInteger();
        during(() -> {
            for (int i = 0; i < 60; i++) {
                writer.multi(List.of(Op.delete(child("/list", i), -1), Op.setData("/list", EMPTY, i),
                        Op.create(child("/list", NODES + i), EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
                changes.incrementAndGet();
            }
        }, reader -> {
            int known = changes.get();
            Stat stat = new Stat();
            Set<String> paths = new HashSet<>();
            reader.getChildren("/list", false, stat).forEach(name -> assertTrue(paths.add("/list/" + name), name));
            assertTrue(stat.getVersion() >= known, "stale");
            IntStream.range(0, NODES).forEach(i -> assertTrue(paths.remove(child("/list", stat.getVersion() + i))));
            assertEquals(Set.of(), paths);
            assertEquals(NODES, reader.getAllChildrenNumber("/list"));
        });
    }

    /** Anybody may ask for a reconfig, and must not get around anything by that. */
    @Test
    void answersKeepTheirOrderBehindAReconfigThatIsRefused() throws Exception {
        RawClient client = ENSEMBLE.raw(0);
        client.handshake(SESSION_MILLIS);
        for (int round = 0; round < 10; round++) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.write(RawClient.request(1, OpCode.reconfig, new ReconfigRequest(null, "3", null, -1)));
            all.write(RawClient.request(2, OpCode.setWatches,
                    new SetWatches(0, List.of(), children("/absent").subList(0, 2_000), List.of())));
            all.write(RawClient.request(3, OpCode.exists, new ExistsRequest("/", false)));
            client.write(all.toByteArray());
            assertEquals(KeeperException.Code.NOAUTH.intValue(), client.readReply().getErr());
            assertEquals(List.of(2, 3), List.of(client.readReply().getXid(), client.readReply().getXid()));
        }
    }

    /** Bare connections: the answer to a ping would take along an event that was left lying. */
    @Test
    void anEventReachesManyWhoSayNothing() throws Exception {
        List<RawClient> watchers = new ArrayList<>();
        for (int i = 0; i < WATCHERS; i++) {
            RawClient watcher = ENSEMBLE.raw(0);
            watcher.handshake(SESSION_MILLIS);
            watcher.send(1, OpCode.exists, new ExistsRequest("/news", true));
            assertEquals(1, watcher.readReply().getXid());
            watchers.add(watcher);
        }
        ownerOf("/news");
        for (RawClient watcher : watchers) {
            assertEquals(EVENT_XID, watcher.readReply().getXid());
        }
    }

    /** A connection keeps the order of what the server did: an answer between two events of one multi was given in its midst. */
    @Test
    void othersAreServedInTheMidstOfAMulti() throws Exception {
        ZooKeeper writer = ownerOf("/midst");
        writer.multi(creates("/midst", CreateMode.PERSISTENT));
        ZooKeeper other = ENSEMBLE.client(1);
        List<String> heard = watch(other, "/midst");
        AtomicBoolean served = new AtomicBoolean();
        Await.until("an answer between two events of a multi", () -> {
            CountDownLatch applied = new CountDownLatch(1);
            writer.multi(sets("/midst"), (code, path, context, results) -> applied.countDown(), null);
            while (!applied.await(1, TimeUnit.MILLISECONDS)) {
                other.exists("/", false, (code, path, context, stat) -> {
                    if (stat != null && heard.size() % NODES != 0) {
                        served.set(true);
                    }
                }, null);
            }
            Events.fence(other);
            return served.get();
        });
    }
}
