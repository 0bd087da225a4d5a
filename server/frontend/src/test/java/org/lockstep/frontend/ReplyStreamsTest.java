package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.frontend.RawClient.createBody;
import static org.lockstep.frontend.RawClient.getBody;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;

/** A streamed reply keeps its place among the other output of its connection. */
class ReplyStreamsTest {
    private static final String LONG_NAME = "x".repeat(900_000);
    private static final int CHILDREN = 10;

    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        rig.beginView();
        client = server.connect();
        assertEquals(ErrorCode.OK, client.create("/p", 0));
        for (int i = 0; i < CHILDREN; i++) {
            assertEquals(ErrorCode.OK, client.create("/p/" + i + LONG_NAME, 0));
        }
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @Test
    void eventsAndLaterRepliesFollowTheListing() throws Exception {
        client.ask(OpCode.GET_CHILDREN, getBody("/p", true));
        client.ask(OpCode.GET_CHILDREN, getBody("/p", false));
        client.ask(OpCode.CREATE, createBody("/p/later", 0));
        client.ask(OpCode.GET_CHILDREN, getBody("/p", false));

        assertEquals(CHILDREN, client.answer().body().readStrings().size());
        assertEquals(CHILDREN, client.answer().body().readStrings().size());
        assertEquals(RawClient.EVENT_XID, client.answer().xid());
        assertEquals("/p/later", client.answer().body().readString());
        assertEquals(CHILDREN + 1, client.answer().body().readStrings().size());
        assertEquals(ErrorCode.OK, client.ping());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aListingDoesNotOvertakeAReplyThatWaitsForABarrier() throws Exception {
        rig.run(() -> server.state.barrierPaths().set(List.of("/lock")));
        int ordered = rig.orderedCount();
        client.ask(OpCode.CREATE, createBody("/lock", 0));
        client.ask(OpCode.GET_CHILDREN, getBody("/p", false));
        rig.awaitOrdered(ordered + 1);
        rig.advance(200);
        assertFalse(client.hasInput());

        server.completeBarrier();

        assertEquals("/lock", client.answer().body().readString());
        assertEquals(CHILDREN, client.answer().body().readStrings().size());
    }

    @Tag("slow")
    @Test
    void aClientThatStopsReadingIsDisconnected() throws Exception {
        for (int i = 0; i < 8; i++) { // more than any socket buffer holds
            client.ask(OpCode.GET_CHILDREN, getBody("/p", false));
        }
        FrontendRig.await(() -> {
            rig.advance(200);
            return rig.on(server.frontend::connectionCount) == 0;
        });
        assertThrows(IOException.class, () -> {
            for (int i = 0; i < 8; i++) {
                client.answer();
            }
        });
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void splicedDataKeepsItsPlaceAndItsVersion() throws Exception {
        List<String> values = List.of("a".repeat(500_000), "small", "b".repeat(8191), "c".repeat(8192));
        client.ask(OpCode.GET_CHILDREN, getBody("/p", false));
        client.inBackground(() -> {
            for (String value : values) {
                client.ask(OpCode.SET_DATA, RawClient.setBody("/p", value));
                client.ask(OpCode.GET_DATA, getBody("/p", false));
            }
        });

        assertEquals(CHILDREN, client.answer().body().readStrings().size());
        for (String value : values) {
            JuteReader stat = client.answer().body();
            JuteReader got = client.answer().body();
            assertEquals(value, got.readString());
            assertEquals(stat.remaining(), got.remaining());
            while (stat.remaining() > 0) {
                assertEquals(stat.readInt(), got.readInt());
            }
        }
        assertEquals(ErrorCode.NO_NODE, client.exists("/missing"));
    }
}
