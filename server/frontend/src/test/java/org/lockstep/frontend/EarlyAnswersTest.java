package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A client has reconnected, and its handshake is answered while its attach waits for the log. */
class EarlyAnswersTest {
    private FrontendRig rig;
    private Server server;
    private RawClient client;

    @BeforeEach
    void reconnect() throws Exception {
        rig = new FrontendRig(2);
        server = rig.server(2);
        rig.beginView();
        try (RawClient before = rig.server(1).connect()) {
            server.hold();
            client = server.resume(before);
        }
        server.awaitHeld(1);
        rig.advance(RawClient.TIMEOUT_MILLIS / 2);
        client.welcomed();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    /** Kazoo stops for good if another reply comes first, or if the connection is closed during SASL. */
    @ParameterizedTest
    @ValueSource(ints = {OpCode.AUTH, OpCode.SASL, OpCode.WHO_AM_I})
    void aClientKeepsItsSessionAndGetsOnlyTheReplyThatItWaitsFor(int opcode) throws Exception {
        client.ask(opcode, credentials());
        rig.advance(2 * RawClient.TIMEOUT_MILLIS);
        assertFalse(client.hasInput());
        assertEquals(1, rig.on(server.frontend::connectionCount));

        server.release();
        assertEquals(1, client.answer().xid());
    }

    private static JuteWriter credentials() {
        return new JuteWriter().writeInt(0).writeString("digest").writeString("user:password");
    }
}
