package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** The client pairs replies with requests by their order alone, as Rust's crate {@code zookeeper} does. */
class ReplyOrderTest {
    private static final int EPHEMERAL = 1;
    private static final int WATCHES = 5_000;
    /** Longer than a client waits for a reply, and shorter than its session lasts. */
    private static final int DELAY_MILLIS = RawClient.TIMEOUT_MILLIS * 9 / 10;

    private FrontendRig rig;
    private Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        rig.beginView();
        client = server.connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTakenLockIsRefusedAfterASlowWrite(boolean pings) throws Exception {
        try (RawClient holder = server.connect()) {
            assertEquals(ErrorCode.OK, holder.create("/lock", EPHEMERAL));
            server.hold();
            client.ask(OpCode.CREATE, RawClient.createBody("/mine", EPHEMERAL));
            client.ask(OpCode.CREATE, RawClient.createBody("/lock", EPHEMERAL));
            if (pings) {
                client.ask(OpCode.PING, new JuteWriter());
            }
            server.awaitQueued(client, pings ? 3 : 2);
            rig.advance(DELAY_MILLIS);
            server.release();

            assertEquals(
                    List.of(ErrorCode.OK, ErrorCode.NODE_EXISTS),
                    List.of(client.answer().err(), client.answer().err()));
            if (pings) {
                assertEquals(RawClient.PING_XID, client.answer().xid());
            }
            assertEquals(ErrorCode.NO_NODE, client.exists("/missing"));
        }
    }

    @Test
    void aSlowRestoreOfWatchesGetsOneReply() throws Exception {
        server.longWrite(true);
        client.ask(OpCode.SET_WATCHES, RawClient.restoreBody("/missing-", WATCHES));
        server.awaitWorkBehindLongWrite();
        rig.advance(DELAY_MILLIS);
        server.longWrite(false);

        assertEquals(1, client.answer().xid());
        assertEquals(WATCHES, rig.on(server.state::watchCount));
        assertEquals(ErrorCode.NO_NODE, client.exists("/missing"));
    }
}
