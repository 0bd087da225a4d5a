package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.frontend.FrontendRig.COLD;
import static org.lockstep.frontend.FrontendRig.COLD_BELOW;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Reads whose znodes are not in memory. */
class FetchStageTest {
    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
        server = rig.server(1);
        client = server.connect();
        assertEquals(ErrorCode.OK, client.create("/hot", 0));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
    }

    private void get(String path) throws IOException {
        client.ask(OpCode.GET_DATA, RawClient.getBody(path, false));
    }

    private int runningFetches() {
        return rig.on(server.fetches::size);
    }

    private void endNewestFetch() throws InterruptedException {
        FrontendRig.await(() -> runningFetches() > 0);
        rig.run(() -> server.fetches.remove(server.fetches.size() - 1).run());
    }

    @Test
    void aColdReadHoldsUpOnlyItsOwnConnectionWhichKeepsItsOrder() throws Exception {
        get(COLD + 1);
        get("/hot");
        client.ask(OpCode.CREATE, RawClient.createBody(COLD + 1, 0));
        get(COLD + 2);
        server.awaitQueued(client, 4);
        try (RawClient other = server.connect()) {
            assertEquals(ErrorCode.OK, other.exists("/hot"));
            assertEquals(ErrorCode.OK, other.create("/other", 0));
        }
        assertEquals(2, runningFetches());

        endNewestFetch();
        assertFalse(client.hasInput());
        endNewestFetch();

        for (int error : List.of(ErrorCode.NO_NODE, ErrorCode.OK, ErrorCode.OK, ErrorCode.NO_NODE)) {
            assertEquals(error, client.answer().err());
        }
    }

    @Test
    void aConnectionHasALimitedNumberOfFetchesAndRequests() throws Exception {
        int reads = 200;
        for (int i = 0; i < reads; i++) {
            get(COLD + i);
        }
        server.awaitQueued(client, 128);
        server.awaitPaused(client);
        assertEquals(8, runningFetches());

        for (int i = 0; i < reads; i++) {
            FrontendRig.await(() -> runningFetches() > 0);
            rig.run(() -> server.fetches.remove(0).run());
            assertEquals(ErrorCode.NO_NODE, client.answer().err());
        }
    }

    @Test
    void whatIsEvictedWhileAReadQueuesIsFetchedOnceMore() throws Exception {
        get(COLD + 1);
        get(COLD + 2);
        server.awaitQueued(client, 2);
        endNewestFetch();
        rig.run(server.cached::clear);

        endNewestFetch();
        assertEquals(ErrorCode.NO_NODE, client.answer().err());
        assertEquals(1, runningFetches());

        rig.run(() -> {
            server.fetches.remove(0).run();
            server.cached.clear();
        });
        assertEquals(ErrorCode.NO_NODE, client.answer().err());
    }

    @Test
    void watchesAreRestoredOnlyAfterAllTheirFetches() throws Exception {
        List<String> paths = IntStream.range(0, 1000)
                .mapToObj(i -> (i % 100 == 0 ? COLD : "/warm") + i)
                .toList();
        client.ask(
                OpCode.SET_WATCHES,
                new JuteWriter()
                        .writeLong(0)
                        .writeStrings(List.of())
                        .writeStrings(paths)
                        .writeStrings(List.of()));
        for (int i = 0; i < 10; i++) {
            assertEquals(0, rig.on(server.state::watchCount));
            endNewestFetch();
        }

        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(paths.size(), rig.on(server.state::watchCount));
    }

    @Test
    void aClientThatClosesItsSessionAndHangsUpBehindAColdReadStillEndsIt() throws Exception {
        get(COLD);
        client.ask(OpCode.CLOSE_SESSION, new JuteWriter());
        server.awaitQueued(client, 2);
        client.close();
        try (RawClient other = server.connect()) { // by now the server has seen the hang-up
            assertEquals(ErrorCode.OK, other.ping());
        }

        endNewestFetch();

        FrontendRig.await(() -> !server.hasSession(client.sessionId));
        assertTrue(server.submitted.contains(OpCode.CLOSE_SESSION));
    }

    @Test
    void theConnectionOfAClientThatHasHungUpEndsWithItsLastRead() throws Exception {
        int reads = 200;
        for (int i = 0; i < reads; i++) {
            get(COLD + i);
        }
        server.awaitQueued(client, 128);
        client.endOutput();

        for (int i = 0; i < reads; i++) {
            FrontendRig.await(() -> runningFetches() > 0);
            rig.run(() -> server.fetches.remove(0).run());
            assertEquals(ErrorCode.NO_NODE, client.answer().err());
        }
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void aClosedConnectionStartsNoMoreFetches() throws Exception {
        for (int i = 0; i < 20; i++) {
            get(COLD + i);
        }
        server.awaitQueued(client, 20);
        client.abort();
        FrontendRig.await(() -> rig.on(() -> server.frontend.connectionOf(client.sessionId) == null));

        endNewestFetch();

        assertEquals(7, runningFetches());
        assertEquals(Set.of(), server.cached, "those that waited for a thread are skipped");
    }

    @Test
    void thePlanOfAColdReadCountsAsQueuedMemory() throws Exception {
        get(COLD);
        server.awaitQueued(client, 1);
        long coldBytes = queuedBytes();
        get("/warm");
        server.awaitQueued(client, 2);
        assertTrue(coldBytes > 2 * (queuedBytes() - coldBytes));

        endNewestFetch();
        server.awaitQueued(client, 0);
        assertEquals(0, queuedBytes());
    }

    private long queuedBytes() {
        return rig.on(() ->
                (Long) server.metrics.getGauges().get("memory.queued.bytes").getValue());
    }

    @Test
    void aPingWaitsBehindColdWatches() throws Exception {
        client.ask(
                OpCode.SET_WATCHES,
                new JuteWriter()
                        .writeLong(client.lastZxid)
                        .writeStrings(List.of())
                        .writeStrings(List.of(COLD))
                        .writeStrings(List.of()));
        get("/hot");
        client.ask(OpCode.PING, new JuteWriter());
        server.awaitQueued(client, 3);
        assertFalse(client.hasInput());

        endNewestFetch();
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(RawClient.PING_XID, client.answer().xid());
    }

    private static void count(RawClient asking) throws IOException {
        asking.ask(OpCode.GET_ALL_CHILDREN_NUMBER, new JuteWriter().writeString(COLD_BELOW));
    }

    @Test
    void aCountThatIsRefusedFetchesNoSubtree() throws Exception {
        JuteWriter unreadable = new JuteWriter().writeString(COLD_BELOW).writeString("");
        unreadable.writeInt(1).writeInt(Perms.CREATE).writeString("world").writeString("anyone");
        assertEquals(ErrorCode.OK, client.call(OpCode.CREATE, unreadable.writeInt(0)));
        assertEquals(ErrorCode.OK, client.create(COLD_BELOW + "/child", 0));
        count(client);
        assertEquals(ErrorCode.NO_AUTH, client.answer().err());

        JuteWriter multiRead = new JuteWriter();
        multiRead.writeInt(OpCode.GET_ALL_CHILDREN_NUMBER).writeBoolean(false).writeInt(-1);
        multiRead.writeString(COLD_BELOW).writeInt(-1).writeBoolean(true).writeInt(-1);
        assertEquals(ErrorCode.MARSHALLING_ERROR, client.call(OpCode.MULTI_READ, multiRead));
    }

    @Test
    void aWaitingCountGoesBeforeTheNextOneOfAClientThatWasJustServed() throws Exception {
        assertEquals(ErrorCode.OK, client.create(COLD_BELOW, 0));
        assertEquals(ErrorCode.OK, client.create(COLD_BELOW + "/child", 0));
        List<RawClient> counting = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            RawClient next = server.connect();
            counting.add(next);
            count(next);
            count(next);
            server.awaitQueued(next, 2);
        }
        count(client);
        server.awaitQueued(client, 1);

        endNewestFetch();
        FrontendRig.await(() -> runningFetches() == 4);
        endNewestFetch();

        assertEquals(ErrorCode.OK, client.answer().err());
        for (RawClient each : counting) {
            each.close();
        }
    }

    @Test
    void countsLeaveMostThreadsToOtherReads() throws Exception {
        assertEquals(ErrorCode.OK, client.create(COLD_BELOW, 0));
        assertEquals(ErrorCode.OK, client.create(COLD_BELOW + "/child", 0));
        List<RawClient> counting = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            RawClient next = server.connect();
            counting.add(next);
            count(next);
            server.awaitQueued(next, 1);
            count(next);
        }
        assertEquals(4, runningFetches());

        for (int i = 0; i < 2 * counting.size(); i++) {
            endNewestFetch();
        }
        for (RawClient each : counting) {
            try (each) {
                assertEquals(ErrorCode.OK, each.answer().err());
                assertEquals(ErrorCode.OK, each.answer().err());
            }
        }
    }
}
