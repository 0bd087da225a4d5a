package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Clients that send many long reads behind a write, while the order stands still. */
@Tag("slow")
class WaitingReadsTest {
    private static final int READ_BYTES = 100_000;
    /** More than a server takes in and the sockets on the way hold. */
    private static final int READS = 500;
    private static final long OF_ONE_BYTES_MAX = 4 << 20;

    private FrontendRig rig;
    private final List<Hog> hogs = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
    }

    @AfterEach
    void stop() throws Exception {
        for (Hog hog : hogs) {
            hog.client.close();
        }
        rig.close();
    }

    /** A client that sends from a thread of its own, which blocks when the server takes no more. */
    private final class Hog {
        final RawClient client = rig.server(1).connect();
        CompletableFuture<Void> sent;

        Hog() throws Exception {
            hogs.add(this);
        }

        void send() {
            sent = CompletableFuture.runAsync(() -> {
                try {
                    client.ask(OpCode.SYNC, new JuteWriter().writeString("/"));
                    JuteWriter read = new JuteWriter().writeString("/" + "r".repeat(READ_BYTES)).writeBoolean(false);
                    for (int i = 0; i < READS; i++) {
                        client.ask(OpCode.EXISTS, read);
                    }
                } catch (IOException ended) {
                    assertTrue(client.sessionId != 0);
                }
            });
        }

        private ConnectionFacts view() {
            return rig.on(() -> {
                ConnectionFacts[] found = new ConnectionFacts[1];
                rig.server(1).frontend.forEachConnection(view -> found[0] = view.sessionId() == client.sessionId ? view : found[0]);
                return found[0];
            });
        }

        /** Waits until the server reads no more of it; returns how many of its requests are taken in. */
        int awaitPause() throws InterruptedException {
            FrontendRig.await(() -> !view().reading());
            return view().stats().queuedCount;
        }

        void readAll() throws IOException {
            assertEquals(ErrorCode.OK, client.answer().err());
            for (int i = 0; i < READS; i++) {
                var answer = client.answer();
                assertEquals(i + 2, answer.xid());
                assertEquals(ErrorCode.NO_NODE, answer.err());
            }
            sent.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    @Tag("release")
    @Test
    void eachTakesItsShareAllTogetherTakeTheirsAndTheOthersAreServed() throws Exception {
        Hog first = new Hog();
        Hog second = new Hog();
        Hog third = new Hog();
        Hog fourth = new Hog();
        RawClient other = rig.server(1).connect();
        rig.stall(true);
        first.send();
        assertEquals(OF_ONE_BYTES_MAX / READ_BYTES + 2, first.awaitPause(), "requests of one client");
        second.send();
        int ofSecond = second.awaitPause();
        assertTrue(ofSecond * (long) READ_BYTES <= FrontendRig.WAITING_READ_BYTES_MAX - OF_ONE_BYTES_MAX + 2 * READ_BYTES,
                ofSecond + " requests of the second client");
        third.send();
        assertEquals(1, third.awaitPause(), "all is full");
        assertEquals(ErrorCode.OK, other.exists("/"));
        first.client.abort(); // what it has waiting goes with it, long before its turns come
        FrontendRig.await(() -> first.view() == null);
        fourth.send();
        // The other three compete for the room that the first has left.
        long room = FrontendRig.WAITING_READ_BYTES_MAX / READ_BYTES;
        LongSupplier taken = () -> Stream.of(second, third, fourth).mapToLong(hog -> hog.view().stats().queuedCount).sum();
        FrontendRig.await(() -> taken.getAsLong() > room);
        fourth.awaitPause();
        assertTrue(taken.getAsLong() <= room + 6, "each adds at most its sync and one read to the limit");
        rig.stall(false);
        second.readAll();
        third.readAll();
        fourth.readAll();
        assertEquals(ErrorCode.OK, other.exists("/"));
        other.close();
    }
}
