package org.lockstep.server.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.ThrottleConfig;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/** ZooKeeper's throttles, from their keys on, by a clock that the test moves. */
class ThrottlesTest {
    private static final String ONE_AT_A_TIME = "request_throttle_max_requests=1";
    private static final String LONG_PATH = "/" + "a".repeat(1000);

    private DeskRig rig;
    private DeskRig.Server server;
    private DeskClient first;
    private DeskClient second;

    @AfterEach
    void end() throws IOException {
        if (rig != null) {
            first.close();
            second.close();
            rig.close();
        }
    }

    @Test
    void tokensComeBackWithTimeUpToTheBrim() throws Exception {
        TokenBucket bucket = new TokenBucket(config("connection_throttle_tokens=5", "connection_throttle_fill_time=100",
                "connection_throttle_fill_count=2").handshakes(), 1, 0);
        assertEquals(List.of(5, 0, 2, 5), List.of(taken(bucket, 0), taken(bucket, 99), taken(bucket, 101), taken(bucket, 9000)));
    }

    @Test
    void aBucketThatRanEmptyRefusesAtRandomUntilItIsFull() throws Exception {
        TokenBucket bucket = new TokenBucket(config("connection_throttle_tokens=1000", "connection_throttle_fill_time=100",
                "connection_throttle_fill_count=900", "connection_throttle_freeze_time=10",
                "connection_throttle_drop_increase=0.5", "connection_throttle_drop_decrease=0.5").handshakes(), 1, 0);
        assertEquals(1000, taken(bucket, 0));
        assertEquals(0, taken(bucket, 11));
        assertEquals(500, taken(bucket, 100), 60);
        assertEquals(1000, taken(bucket, 200));
    }

    @Test
    void aChanceIsANumberUpToOne() throws ConfigException {
        for (String wrong : List.of("1.5", "NaN", "often")) {
            assertEquals(config("connection_throttle_drop_increase=0.02"), config("connection_throttle_drop_increase=" + wrong));
        }
    }

    @Test
    void aWriteThatWaitedTooLongIsRefusedInItsPlace() throws Exception {
        lineUp(ONE_AT_A_TIME, "throttled_op_wait_time=100");
        second.ask(OpCode.CREATE, DeskClient.createBody(LONG_PATH + "2", 0));
        rig.advance(200);
        server.release();
        long zxid = first.answer().zxid();
        assertEquals(ErrorCode.THROTTLED_OP, second.answer().err());
        assertEquals(ErrorCode.OK, second.answer().err());
        assertEquals(zxid + 1, second.lastZxid);
        assertEquals(1, server.desk.refusals().count(Refusal.THROTTLED));
    }

    @Test
    void aWriteOlderThanItsSessionsTimeoutIsDropped() throws Exception {
        lineUp(ONE_AT_A_TIME, "request_stale_latency_check=true");
        rig.leap(5 * DeskClient.TIMEOUT_MILLIS);
        server.release();
        assertTrue(second.isClosedWithoutAWord());
        assertEquals(ErrorCode.OK, first.answer().err());
        assertEquals(ErrorCode.NO_NODE, first.exists(LONG_PATH + "2"));
        assertEquals(1, server.desk.refusals().count(Refusal.STALE));
    }

    @Test
    void largeRequestsOfAllClientsCountTogetherUntilAnswered() throws Exception {
        lineUp("largeRequestThreshold=500", "largeRequestMaxBytes=1500");
        assertTrue(second.isClosedWithoutAWord());
        server.release();
        assertEquals(ErrorCode.OK, first.answer().err());
        assertEquals(ErrorCode.NO_NODE, first.exists(LONG_PATH + "2"));
        assertEquals(ErrorCode.OK, first.create(LONG_PATH + "2", 0));
    }

    @Test
    void requestsThatAreLostWithAViewKeepNoRoom() throws Exception {
        lineUp(ONE_AT_A_TIME, "largeRequestThreshold=500", "largeRequestMaxBytes=2500");
        server.exclude();
        rig.beginView();
        try (DeskClient client = server.connect()) {
            assertEquals(ErrorCode.OK, client.create(LONG_PATH, 0));
        }
    }

    /** The first client's write is held in the order, and the second one's has come behind it. */
    private void lineUp(String... lines) throws Exception {
        rig = new DeskRig(1, false, config(lines));
        rig.beginView();
        server = rig.server(1);
        first = server.connect();
        second = server.connect();
        server.hold();
        first.ask(OpCode.CREATE, DeskClient.createBody(LONG_PATH + "1", 0));
        server.awaitHeld(1);
        second.ask(OpCode.CREATE, DeskClient.createBody(LONG_PATH + "2", 0));
        DeskRig.await(() -> rig.on(() -> server.desk.stats().receivedCount()) == 4);
    }

    /** Of a thousand that come at once. */
    private static int taken(TokenBucket bucket, long nowMillis) {
        int count = 0;
        for (int i = 0; i < 1000; i++) {
            count += bucket.take(nowMillis) ? 1 : 0;
        }
        return count;
    }

    private static ThrottleConfig config(String... lines) throws ConfigException {
        Properties file = new Properties();
        file.putAll(Map.of("dataDir", "target/unused", "clientPort", "0"));
        for (String line : lines) {
            file.setProperty(line.split("=")[0], line.split("=")[1]);
        }
        return ServerConfig.of(file).throttles();
    }
}
