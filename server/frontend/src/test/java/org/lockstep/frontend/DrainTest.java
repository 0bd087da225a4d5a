package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** A planned stop. */
class DrainTest {
    private static final long NEVER_MILLIS = 3_600_000;

    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
        server = rig.server(1);
        client = server.connect();
        rig.stall(true);
        client.ask(OpCode.CREATE, RawClient.createBody("/first", 0));
        server.awaitQueued(client, 1);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
    }

    @Test
    void answersWhatWasSubmittedAndThenClosesWithoutAReset() throws Exception {
        client.ask(OpCode.EXISTS, RawClient.getBody("/second", false));
        client.ask(OpCode.CREATE, RawClient.createBody("/second", 0));
        server.awaitQueued(client, 3);
        drain(NEVER_MILLIS);
        client.ask(OpCode.CREATE, RawClient.createBody("/unread", 0));
        assertFalse(drained.isDone());

        rig.stall(false);

        awaitDrained();
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.NO_NODE, client.answer().err());
        assertEquals(ErrorCode.OK, client.answer().err());
        assertThrows(EOFException.class, client::answer);
        assertEquals(List.of(OpCode.CREATE_SESSION, OpCode.CREATE, OpCode.CREATE), rig.on(() -> server.submitted));
    }

    @Test
    void closesIdleAndNewConnectionsAtOnce() throws Exception {
        try (RawClient idle = server.client()) {
            FrontendRig.await(() -> rig.on(server.frontend::connectionCount) == 2);
            drain(NEVER_MILLIS);
            assertTrue(idle.isClosedWithoutAWord());
        }
        try (RawClient late = server.client()) {
            assertTrue(late.isClosedWithoutAWord());
        }
        assertFalse(drained.isDone());
    }

    @Test
    void dropsARequestThatWasNotSubmittedYet() throws Exception {
        int costly = Pipeline.COSTLY_READS_MAX;
        for (int i = 0; i < costly; i++) {
            client.ask(OpCode.GET_CHILDREN, RawClient.getBody("/", false));
        }
        client.ask(OpCode.CREATE, RawClient.createBody("/blocked", 0));
        server.awaitQueued(client, costly + 2);
        drain(NEVER_MILLIS);

        rig.stall(false);

        assertEquals(ErrorCode.OK, client.answer().err());
        client.close();
        awaitDrained();
        assertEquals(List.of(OpCode.CREATE_SESSION, OpCode.CREATE), rig.on(() -> server.submitted));
    }

    @Test
    void expiresNoSessionWhileItKeepsClientsOut() throws Exception {
        rig.stall(false);
        assertEquals(ErrorCode.OK, client.answer().err());
        drain(NEVER_MILLIS);
        awaitDrained();

        rig.advance(3 * RawClient.TIMEOUT_MILLIS);

        assertTrue(server.hasSession(client.sessionId));
    }

    @Test
    void givesUpOnRequestsThatAreNotAppliedInTime() throws Exception {
        drain(1);

        awaitDrained();
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void endsWhenTheServerIsExcluded() throws Exception {
        drain(NEVER_MILLIS);

        server.exclude();

        assertTrue(client.isClosedWithoutAWord());
        client.close();
        awaitDrained();
    }

    private void drain(long timeoutMillis) {
        rig.run(() -> server.frontend.drain(timeoutMillis, () -> assertTrue(drained.complete(null), "called twice")));
    }

    private void awaitDrained() throws Exception {
        drained.get(60, TimeUnit.SECONDS);
    }
}
