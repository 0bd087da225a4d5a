package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A client that sends many large writes while the order stands still. */
class LargeWritesTest {
    private static final int WRITES = 40;
    private static final int DATA_BYTES = 100_000;
    private static final int TAKEN_IN = 21;

    private static CompletableFuture<Void> send(RawClient client, int writes) {
        return CompletableFuture.runAsync(() -> {
            try {
                for (int i = 0; i < writes; i++) {
                    client.ask(OpCode.SET_DATA, new JuteWriter().writeString("/").writeBuffer(new byte[DATA_BYTES]).writeInt(-1));
                }
                client.ask(OpCode.SYNC, new JuteWriter().writeString("/"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void awaitPause(FrontendRig rig, RawClient client) throws InterruptedException {
        FrontendRig.await(() -> rig.on(() -> !rig.server(1).frontend.connectionOf(client.sessionId).reading()));
    }

    @Test
    void smallWritesOfOthersPassThemAndItsOwnDoNot() throws Exception {
        try (FrontendRig rig = new FrontendRig(1)) {
            rig.beginView();
            RawClient greedy = rig.server(1).connect();
            RawClient modest = rig.server(1).connect();
            int before = rig.orderedCount();
            rig.stall(true);
            CompletableFuture<Void> sent = send(greedy, WRITES);
            awaitPause(rig, greedy);
            assertEquals(before + TAKEN_IN, rig.orderedCount());
            modest.ask(OpCode.CREATE, RawClient.createBody("/small", 0));
            rig.awaitOrdered(before + TAKEN_IN + 1);
            rig.stall(false);

            long zxid = modest.answer().zxid();
            for (int xid = 1; xid <= WRITES + 1; xid++) {
                RawClient.Frame answer = greedy.answer();
                assertEquals(List.of(xid, ErrorCode.OK, xid > TAKEN_IN), List.of(answer.xid(), answer.err(), answer.zxid() > zxid));
            }
            sent.join();
        }
    }

    @Test
    void whatWasForgottenWithItsClientsTakesNoRoom() throws Exception {
        try (FrontendRig rig = new FrontendRig(1)) {
            rig.beginView();
            RawClient greedy = rig.server(1).connect();
            rig.server(1).hold();
            send(greedy, WRITES);
            awaitPause(rig, greedy);
            rig.server(1).exclude();
            rig.beginView();

            RawClient next = rig.server(1).connect();
            send(next, 1);
            assertEquals(ErrorCode.OK, next.answer().err());
        }
    }
}
