package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timeouts of sessions, large nodes, long lists, and requests above the limit. */
@Tag("slow")
class JavaClientLimitsTest extends JavaClientFixture {
    private static final int MAX_BUFFER_BYTES = 0xfffff;
    private static final int MANY_CHILDREN = 20_000;
    private static final int TICK_MILLIS = 2_000;

    @Test
    void theTimeoutIsClampedBetweenTwoAndTwentyTicks() throws Exception {
        assertEquals(2 * TICK_MILLIS, negotiated(1));
        assertEquals(2 * TICK_MILLIS, negotiated(0));
        assertEquals(7 * TICK_MILLIS, negotiated(7 * TICK_MILLIS));
        assertEquals(20 * TICK_MILLIS, negotiated(Integer.MAX_VALUE));
        assertEquals(20 * TICK_MILLIS, SERVER.client("", 3_600_000).getSessionTimeout());
    }

    @Test
    void aNodeOfAlmostOneMebibyteComesBackWhole() throws Exception {
        byte[] data = new byte[MAX_BUFFER_BYTES - 300];
        new Random(1).nextBytes(data);
        zk.create("/big", data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertArrayEquals(data, zk.getData("/big", false, null));
        new Random(2).nextBytes(data);
        assertEquals(data.length, zk.setData("/big", data, 0).getDataLength());
        assertArrayEquals(data, SERVER.client(root, ServerExtension.SESSION_TIMEOUT_MILLIS).getData("/big", false, null));
    }

    @Test
    void aRequestAboveTheLimitCostsItsConnectionAndNothingElse() throws Exception {
        ZooKeeper other = SERVER.client(root, ServerExtension.SESSION_TIMEOUT_MILLIS);
        other.create("/e", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        long id = zk.getSessionId();
        for (int round = 0; round < 2; round++) {
            assertThrows(KeeperException.ConnectionLossException.class,
                    () -> zk.create("/huge", new byte[MAX_BUFFER_BYTES + 1], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            assertNotNull(other.exists("/e", false));
            Await.until("reconnect", this::isAnsweredThatNothingWasMade);
        }
        assertEquals(id, zk.getSessionId());
        assertEquals(1, other.getChildren("/", false).size());
    }

    /** The client's state is no sign: it says for a moment longer that it is connected. */
    private boolean isAnsweredThatNothingWasMade() throws Exception {
        try {
            assertNull(zk.exists("/huge", false));
            return true;
        } catch (KeeperException.ConnectionLossException e) {
            return false;
        }
    }

    @Test
    void aLongListOfChildrenIsComplete() throws Exception {
        CountDownLatch left = new CountDownLatch(MANY_CHILDREN);
        AtomicInteger failed = new AtomicInteger();
        Set<String> expected = new HashSet<>();
        for (int i = 0; i < MANY_CHILDREN; i++) {
            String name = "child-with-a-rather-long-name-" + i;
            expected.add(name);
            zk.create("/" + name, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (rc, path, context, created) -> {
                if (rc != 0) {
                    failed.incrementAndGet();
                }
                left.countDown();
            }, null);
        }
        Await.open("all creates", left);
        assertEquals(0, failed.get());
        Stat stat = new Stat();
        assertEquals(expected, new HashSet<>(zk.getChildren("/", false, stat)));
        assertEquals(MANY_CHILDREN, stat.getNumChildren());
        assertEquals(MANY_CHILDREN, zk.getAllChildrenNumber("/"));
    }

    private static int negotiated(int requestedMillis) throws IOException {
        try (RawClient client = new RawClient(SERVER.server())) {
            return client.handshake(requestedMillis).getTimeOut();
        }
    }
}
