package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.DataInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * CVE-2026-100302: with the default limits, responses of 63 MB come from a server with hardly more heap than that. The
 * {@code multiRead.*} properties scale the run.
 */
@Tag("slow")
class MultiReadMemoryTest {
    private static final int HEAP_MEGABYTES = Integer.getInteger("multiRead.heap", 64);
    private static final int CLIENTS = Integer.getInteger("multiRead.clients", 12);
    private static final int ZNODES = 70;
    private static final int DATA_BYTES = 900_000;
    private static final int SESSION_TIMEOUT_MILLIS = 120_000;

    @RegisterExtension
    static final ServerExtension SERVER = new ServerExtension(options -> options.heapMegabytes(HEAP_MEGABYTES)
            .set("maxClientCnxns", "0")
            .set("maxSessionTimeout", Integer.toString(SESSION_TIMEOUT_MILLIS)));

    private static final List<Op> READ_ALL =
            IntStream.range(0, ZNODES).mapToObj(i -> Op.getData("/n" + i)).toList();

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @BeforeAll
    static void createZnodes() throws Exception {
        ZooKeeper client = SERVER.client();
        for (int i = 0; i < ZNODES; i++) {
            client.create("/n" + i, data(i), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private static byte[] data(int number) {
        byte[] data = new byte[DATA_BYTES];
        Arrays.fill(data, (byte) number);
        return data;
    }

    private ZooKeeper clientForLargeResponses() throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("jute.maxbuffer", Integer.toString(100 << 20));
        String address = SERVER.connectString();
        return cleanup.closeLater(
                JavaClients.connect(address, states -> new ZooKeeper(address, SESSION_TIMEOUT_MILLIS, states, config)));
    }

    @Test
    void theJavaClientGetsAllOfAResponseWithinTheLimit() throws Exception {
        List<Op> reads = new ArrayList<>(READ_ALL);
        reads.add(Op.getData("/missing"));

        List<OpResult> results = clientForLargeResponses().multi(reads);

        for (int i = 0; i < ZNODES; i++) {
            assertArrayEquals(data(i), ((OpResult.GetDataResult) results.get(i)).getData());
        }
        assertEquals(KeeperException.Code.NONODE.intValue(), ((OpResult.ErrorResult) results.get(ZNODES)).getErr());
    }

    @Test
    void onlyTheSizeIsLimitedByDefault() throws Exception {
        ZooKeeper client = clientForLargeResponses();
        assertThrows(
                KeeperException.BadArgumentsException.class,
                () -> client.multi(Collections.nCopies(75, Op.getData("/n0"))));
        Await.logged(SERVER.server(), "raise multiRead.maxResponseBytes");
        assertEquals(
                5000, client.multi(Collections.nCopies(5000, Op.getData("/"))).size());
    }

    @Tag("release")
    @Test
    void manyClientsAskAtOnceAndNobodySuffers() throws Exception {
        try (Bystander bystander = new Bystander(SERVER)) {
            List<Callable<Integer>> readers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                RawClient client =
                        cleanup.closeLater(RawClient.withSession(SERVER.server().port(), SESSION_TIMEOUT_MILLIS));
                client.send(1, OpCode.multiRead, new MultiOperationRecord(READ_ALL));
                readers.add(() -> skipResponse(client));
            }
            bystander.assertServed(); // none of them reads yet

            for (int responseBytes : Concurrently.run(readers)) {
                assertEquals(ZNODES, responseBytes / DATA_BYTES);
            }
            bystander.assertServed();
        }
    }

    /** Returns its size. This JVM could not hold all responses. */
    private static int skipResponse(RawClient client) throws Exception {
        DataInputStream in = new DataInputStream(client.socket().getInputStream());
        int length = in.readInt();
        byte[] buffer = new byte[256 << 10];
        for (int left = length; left > 0; left -= buffer.length) {
            in.readFully(buffer, 0, Math.min(left, buffer.length));
        }
        return length;
    }
}
