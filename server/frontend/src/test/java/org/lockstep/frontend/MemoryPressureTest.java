package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import io.netty.channel.ChannelOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** What waits and what goes on while a share of the memory budget is used up. */
class MemoryPressureTest {
    private static final int LARGE_BYTES = 1_000_000;

    private final List<RawClient> clients = new ArrayList<>();
    private FrontendRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
    }

    @AfterEach
    void stop() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        rig.close();
    }

    private RawClient connect() throws Exception {
        RawClient client = rig.server(1).connect();
        clients.add(client);
        return client;
    }

    /** A client whose replies stay in the server, as on a slow network. On loopback the kernel takes megabytes. */
    private RawClient connectSlowly() throws Exception {
        RawClient client = connect();
        rig.on(() -> rig.server(1)
                .frontend
                .sessions()
                .connectionOf(client.sessionId)
                .channel
                .channel()
                .config()
                .setOption(ChannelOption.SO_SNDBUF, 32 << 10));
        return client;
    }

    private static JuteWriter set(int bytes) {
        return new JuteWriter().writeString("/").writeBuffer(new byte[bytes]).writeInt(-1);
    }

    private long gauge(String name) {
        Gauge<?> gauge = rig.server(1).metrics.getGauges().get("memory." + name);
        return rig.on(() -> ((Number) gauge.getValue()).longValue());
    }

    @Test
    void aSessionDoesNotExpireWhileItsRequestWaitsForMemory() throws Exception {
        long count = gauge("input.limit.bytes") / 2 / LARGE_BYTES + 3;
        for (int i = 0; i < count; i++) {
            connect();
        }
        JuteWriter write = set(LARGE_BYTES);
        rig.server(1).hold();
        RawClient waiting = null;
        for (int i = 0; waiting == null; i++) {
            RawClient client = clients.get(i);
            client.inBackground(() -> client.ask(OpCode.SET_DATA, write));
            FrontendRig.await(() -> rig.server(1).queued(client) == 1 || gauge("input.waiting") == 1);
            waiting = gauge("input.waiting") == 1 ? client : null;
        }

        rig.advance(5 * RawClient.TIMEOUT_MILLIS);
        rig.server(1).release();

        assertEquals(ErrorCode.OK, waiting.answer().err());
        assertEquals(ErrorCode.OK, waiting.ping());
        FrontendRig.await(() -> gauge("input.bytes") == 0 && gauge("queued.bytes") == 0);
    }

    @Test
    void onlySmallWritesEnterAReplicaThatIsShortOfMemory() throws Exception {
        RawClient medium = connect();
        RawClient small = connect();
        rig.server(1).shortOfMemory(true);
        int before = rig.orderedCount();
        medium.ask(OpCode.SET_DATA, set(10_000));
        rig.server(1).awaitQueued(medium, 1);
        assertEquals(ErrorCode.OK, small.call(OpCode.SET_DATA, set(100)));
        assertEquals(before + 1, rig.orderedCount());

        rig.server(1).shortOfMemory(false);
        assertEquals(ErrorCode.OK, medium.answer().err());
    }

    @Test
    void evenASmallMultiWaitsForAReplicaThatIsBehind() throws Exception {
        RawClient client = connect();
        rig.server(1).shortOfMemory(true);
        int before = rig.orderedCount();
        JuteWriter emptyMulti = new JuteWriter().writeInt(-1).writeBoolean(true).writeInt(-1);
        client.ask(OpCode.MULTI, emptyMulti);
        rig.server(1).awaitQueued(client, 1);
        assertEquals(before, rig.orderedCount());

        rig.server(1).shortOfMemory(false);
        assertEquals(ErrorCode.OK, client.answer().err());
    }

    @Test
    void aSingleDeleteWaitsForTheDiskBudgetAndIsNotOvertaken() throws Exception {
        RawClient client = connect();
        rig.server(1).overDiskBudget(true);
        int before = rig.orderedCount();
        client.ask(OpCode.DELETE, new JuteWriter().writeString("/none").writeInt(-1));
        rig.server(1).awaitQueued(client, 1);
        assertEquals(before, rig.orderedCount());
        RawClient later = connect();
        assertEquals(ErrorCode.OK, later.ping());

        rig.server(1).freeDiskBudgetSilently();
        later.ask(OpCode.DELETE, new JuteWriter().writeString("/none").writeInt(-1));
        rig.server(1).overDiskBudget(false);
        assertTrue(client.answer().zxid() < later.answer().zxid());
    }

    /** The small write could use up the disk budget, which also closes the gate at which the large one waits. */
    @Test
    void aWriteThatWaitedForMemoryIsNotOvertakenOnceThereIsSome() throws Exception {
        RawClient waiting = connect();
        RawClient later = connect();
        rig.server(1).shortOfMemory(true);
        waiting.ask(OpCode.SET_DATA, set(10_000));
        rig.server(1).awaitQueued(waiting, 1);

        rig.server(1).freeMemorySilently();
        later.ask(OpCode.SET_DATA, set(100));
        long laterZxid = later.answer().zxid();
        rig.server(1).shortOfMemory(false);
        assertTrue(waiting.answer().zxid() < laterZxid);
    }

    @Test
    void aConnectionThatClosesWhileItWaitsForTheDiskBudgetHoldsNobodyUp() throws Exception {
        RawClient dropped = connect();
        RawClient waiting = connect();
        rig.server(1).overDiskBudget(true);
        for (RawClient client : List.of(dropped, waiting)) {
            client.ask(OpCode.SET_DATA, set(100));
            rig.server(1).awaitQueued(client, 1);
        }
        rig.run(() -> rig.server(1).frontend.endConnection(dropped.sessionId));
        assertEquals(ErrorCode.OK, connect().call(OpCode.CLOSE_SESSION, new JuteWriter()));

        rig.server(1).freeDiskBudgetSilently(); // as when the disk recovers, which only a tick notices
        assertEquals(ErrorCode.OK, waiting.answer().err());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void clientsThatReadSlowlyStayConnectedWhileOthersWait() throws Exception {
        RawClient waiting = connect();
        assertEquals(ErrorCode.OK, waiting.call(OpCode.SET_DATA, set(LARGE_BYTES)));
        List<RawClient> readers = new ArrayList<>();
        while (gauge("output.bytes") < FrontendRig.UNREAD_BYTES_MAX / 2) {
            RawClient reader = connectSlowly();
            reader.ask(OpCode.GET_DATA, RawClient.getBody("/", false));
            reader.skip(1);
            readers.add(reader);
        }
        waiting.ask(OpCode.GET_DATA, RawClient.getBody("/", false));
        FrontendRig.await(() -> gauge("output.waiting") == 1);

        int stepBytes = 20_000;
        int steps = 30;
        for (int i = 0; i < steps; i++) {
            for (RawClient reader : readers) {
                reader.skip(stepBytes);
            }
            Thread.sleep(100);
        }
        for (RawClient reader : readers) {
            reader.skip(LARGE_BYTES - steps * stepBytes);
        }
        assertEquals(ErrorCode.OK, waiting.answer().err());
    }

    @Test
    void pipelinedReadsOfSmallZnodesWaitForMemoryToo() throws Exception {
        assertEquals(ErrorCode.OK, connect().call(OpCode.SET_DATA, set(15_000)));
        int reads = 100;
        List<RawClient> readers = new ArrayList<>();
        for (int i = 0; i < 2 * FrontendRig.UNREAD_BYTES_MAX / LARGE_BYTES; i++) {
            readers.add(connectSlowly());
        }
        for (RawClient reader : readers) {
            for (int i = 0; i < reads; i++) {
                reader.ask(OpCode.GET_DATA, RawClient.getBody("/", false));
            }
        }
        FrontendRig.await(() -> gauge("output.bytes") >= FrontendRig.UNREAD_BYTES_MAX / 2);

        List<FutureTask<Void>> results = new ArrayList<>();
        for (RawClient reader : readers) {
            FutureTask<Void> result = new FutureTask<>(() -> {
                for (int i = 0; i < reads; i++) {
                    assertEquals(ErrorCode.OK, reader.answer().err());
                }
                return null;
            });
            results.add(result);
            new Thread(result).start(); // a client that waited for a pool's thread would count as stalled
        }
        for (FutureTask<Void> result : results) {
            result.get();
        }
    }

    @Tag("slow")
    @Test
    void clientsThatDoNotReadGiveWayToOneThatWaitsForALargeReply() throws Exception {
        RawClient reader = connect();
        assertEquals(ErrorCode.OK, reader.call(OpCode.SET_DATA, set(LARGE_BYTES)));
        while (gauge("output.waiting") == 0) {
            RawClient idle = connect();
            for (int i = 0; i < 20; i++) {
                idle.ask(OpCode.GET_DATA, RawClient.getBody("/", false));
            }
            FrontendRig.await(() -> rig.server(1).queued(idle) > 0
                    || rig.on(() ->
                            !rig.server(1).frontend.connectionOf(idle.sessionId).reading()));
        }
        // One burst of requests can add three replies before they are counted.
        assertTrue(gauge("output.bytes") < FrontendRig.UNREAD_BYTES_MAX / 2 + 4 * LARGE_BYTES);
        assertEquals(ErrorCode.OK, reader.exists("/"));

        assertEquals(ErrorCode.OK, reader.call(OpCode.GET_DATA, RawClient.getBody("/", false)));
    }
}
