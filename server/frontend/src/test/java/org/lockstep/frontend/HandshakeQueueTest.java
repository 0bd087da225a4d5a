package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.session.HandshakeQueue;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Who is served first when more clients shake hands than the order takes. */
class HandshakeQueueTest {
    private final List<RawClient> clients = new ArrayList<>();

    @AfterEach
    void hangUp() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
    }

    @Test
    void whoComesBackIsOrderedAtOnce() throws Exception {
        try (FrontendRig rig = new FrontendRig(1)) {
            rig.beginView();
            FrontendRig.Server server = rig.server(1);
            for (int i = 0; i < 7; i++) {
                clients.add(server.connect());
            }
            crowd(rig, HandshakeQueue.UNDER_WAY_MAX + 4);
            for (int i = 0; i < 7; i++) {
                clients.add(server.resume(clients.get(i)));
            }
            awaitHeard(rig);
            server.release();
            for (RawClient client : clients.subList(7, clients.size())) {
                assertEquals(RawClient.TIMEOUT_MILLIS, client.welcomed().timeoutMillis);
            }
            List<String> served = rig.on(() -> server.submitted.stream()
                    .filter(opcode -> opcode == OpCode.CREATE_SESSION || opcode == OpCode.ATTACH_SESSION)
                    .skip(7 + HandshakeQueue.UNDER_WAY_MAX).map(opcode -> opcode == OpCode.CREATE_SESSION ? "n" : "R").toList());
            assertEquals("RRRRRRRnnnn", String.join("", served));
        }
    }

    @Test
    void handshakesThatAreLostWithAViewKeepNoPlace() throws Exception {
        try (FrontendRig rig = new FrontendRig(1)) {
            rig.beginView();
            crowd(rig, HandshakeQueue.UNDER_WAY_MAX + 1);
            rig.server(1).exclude();
            rig.beginView();
            try (RawClient client = rig.server(1).connect()) {
                assertEquals(ErrorCode.OK, client.ping());
            }
        }
    }

    private void crowd(FrontendRig rig, int count) throws Exception {
        rig.server(1).hold();
        for (int i = 0; i < count; i++) {
            clients.add(rig.server(1).client().hello(false));
            awaitHeard(rig);
        }
    }

    private void awaitHeard(FrontendRig rig) throws InterruptedException {
        FrontendRig.await(() -> rig.on(() -> rig.server(1).frontend.stats().receivedCount()) == clients.size());
    }
}
