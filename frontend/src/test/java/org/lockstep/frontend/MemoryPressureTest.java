package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
        assertTrue(gauge("output.bytes") < FrontendRig.UNREAD_BYTES_MAX / 2 + 2 * LARGE_BYTES);
        assertEquals(ErrorCode.OK, reader.exists("/"));

        assertEquals(ErrorCode.OK, reader.call(OpCode.GET_DATA, RawClient.getBody("/", false)));
    }
}
