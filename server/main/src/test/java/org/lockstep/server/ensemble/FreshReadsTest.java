package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** What one client was told is done, the clients of all other servers see at once. */
@Tag("slow")
class FreshReadsTest {
    private static final int EPHEMERAL_SEQUENTIAL = 3;

    @TempDir
    Path dir;

    private static List<String> children(TestClient client, String path) throws Exception {
        TestClient.Frame frame = client.call(OpCode.GET_CHILDREN, TestClient.getBody(path, false));
        assertEquals(ErrorCode.OK, frame.err(), path);
        return frame.body().readStrings();
    }

    private static JuteWriter multiSetBody(String first, String second, String data) {
        JuteWriter body = new JuteWriter();
        for (String path : List.of(first, second)) {
            JuteWriter set = TestClient.setBody(path, data);
            body.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1).writeRaw(set.array(), 0, set.length());
        }
        return body.writeInt(-1).writeBoolean(true).writeInt(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"durable", "no-sync"})
    void everyKindOfWriteIsSeenEverywhereOnceItIsAnswered(String policy) throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, policy, 3).patient()) {
            ensemble.form();
            try (TestClient writer = new TestClient(ensemble.clientPort(1)); TestClient second = new TestClient(ensemble.clientPort(2));
                    TestClient third = new TestClient(ensemble.clientPort(3))) {
                List<TestClient> readers = List.of(second, third);
                writer.create("/a", "");
                writer.create("/b", "");
                for (int i = 0; i < 100; i++) {
                    String node = "/a/n" + i;
                    assertEquals(ErrorCode.OK, writer.create(node, "made").err());
                    for (TestClient reader : readers) {
                        assertEquals("made", reader.data(node));
                    }
                    assertEquals(ErrorCode.OK, writer.call(OpCode.SET_DATA, TestClient.setBody(node, "set " + i)).err());
                    for (TestClient reader : readers) {
                        assertEquals("set " + i, reader.data(node));
                    }
                    assertEquals(ErrorCode.OK, writer.call(OpCode.MULTI, multiSetBody("/b", node, "both " + i)).err());
                    for (TestClient reader : readers) {
                        assertEquals("both " + i, reader.data("/b"));
                        assertEquals("both " + i, reader.data(node));
                    }
                    String given = writer.call(OpCode.CREATE, TestClient.createBody("/a/s-", "", EPHEMERAL_SEQUENTIAL)).body().readString();
                    for (TestClient reader : readers) {
                        assertTrue(reader.exists(given), given);
                    }
                    assertEquals(ErrorCode.OK, writer.call(OpCode.DELETE, new JuteWriter().writeString(node).writeInt(-1)).err());
                    for (TestClient reader : readers) {
                        assertEquals(i + 1, children(reader, "/a").size());
                        assertFalse(reader.exists(node));
                    }
                }
                writer.call(OpCode.CLOSE_SESSION, new JuteWriter());
                for (TestClient reader : readers) {
                    assertEquals(List.of(), children(reader, "/a"), "ephemerals of a session that was closed");
                }
            }
            assertTrue(ensemble.failures.isEmpty(), ensemble.failures.toString());
        }
    }

    /** The lease that a connection's last read was answered under says nothing about its next. */
    @Test
    void aServerThatStoodStillAnswersNoReadFromThePast() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", 3).with("minSessionTimeout", "600000")
                .with("maxSessionTimeout", "600000")) {
            ensemble.form();
            try (TestClient writer = new TestClient(ensemble.clientPort(1)); TestClient reader = new TestClient(ensemble.clientPort(3))) {
                writer.create("/n", "old");
                assertEquals("old", reader.data("/n"));
                assertEquals("old", reader.data("/n"));
                ensemble.server(3).onLoop(() -> {
                    assertEquals(ErrorCode.OK, writer.call(OpCode.SET_DATA, TestClient.setBody("/n", "new")).err());
                    reader.gather(OpCode.GET_DATA, TestClient.getBody("/n", false));
                    reader.flush();
                    return null;
                });
                assertEquals("new", reader.read().body().readString(), "it is standby now, and answers behind a marker");
            }
        }
    }

    /** A read that waits holds back what its connection sent behind it, and nothing else. */
    @Test
    void pipelinedRequestsKeepTheirOrderWhileReadsWait() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", 3).patient()) {
            ensemble.form();
            try (TestClient writer = new TestClient(ensemble.clientPort(1)); TestClient mixed = new TestClient(ensemble.clientPort(2))) {
                writer.create("/hot", "0");
                writer.create("/own", "0");
                Deque<Integer> writes = new ArrayDeque<>();
                long lastZxid = 0;
                int lastSeen = 0;
                int written = 0;
                for (int round = 1; round <= 200; round++) {
                    for (int i = 0; i < 10; i++) {
                        writes.add(writer.gather(OpCode.SET_DATA, TestClient.setBody("/hot", String.valueOf(++written))));
                    }
                    writer.flush();
                    List<Integer> sent = new ArrayList<>();
                    for (int i = 0; i < 5; i++) {
                        sent.add(mixed.gather(OpCode.GET_DATA, TestClient.getBody("/hot", false)));
                        sent.add(mixed.gather(OpCode.SET_DATA, TestClient.setBody("/own", round + "." + i)));
                        sent.add(mixed.gather(OpCode.GET_DATA, TestClient.getBody("/own", false)));
                    }
                    mixed.flush();
                    for (int i = 0; i < sent.size(); i++) {
                        TestClient.Frame frame = mixed.read();
                        assertEquals(sent.get(i), frame.xid(), "answers are out of order");
                        assertEquals(ErrorCode.OK, frame.err());
                        assertTrue(frame.zxid() >= lastZxid, "a zxid went back");
                        lastZxid = frame.zxid();
                        if (i % 3 == 0) {
                            int seen = Integer.parseInt(frame.body().readString());
                            assertTrue(seen >= lastSeen, "saw " + seen + " after " + lastSeen);
                            lastSeen = seen;
                        } else if (i % 3 == 2) {
                            assertEquals(round + "." + i / 3, frame.body().readString(),
                                "a read does not see its client's own write, or sees a later one");
                        }
                    }
                    while (!writes.isEmpty()) {
                        assertEquals(writes.poll(), writer.read().xid());
                    }
                    assertEquals(String.valueOf(written), mixed.data("/hot"));
                    lastSeen = written;
                }
            }
            assertTrue(ensemble.failures.isEmpty(), ensemble.failures.toString());
        }
    }
}
