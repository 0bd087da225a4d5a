package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Who gets in at a server whose limits bite. */
@Tag("slow")
class AdmissionTest {
    private static final int TIMEOUT_MILLIS = 600_000;

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private ServerProcess server;

    @Test
    void aFullServerTakesOnlySessionsThatComeBack() throws Exception {
        server = cleanup.closeLater(new LockstepProcess(options().set("maxCnxns", "30"))).start();
        ConnectResponse first = client().handshake(TIMEOUT_MILLIS);
        for (int i = 1; i < 30; i++) {
            client().handshake(TIMEOUT_MILLIS);
        }
        requireRefused(0, new byte[16]);
        requireRefused(first.getSessionId(), new byte[16]);
        resume(first);
        assertEquals(2, RefusalsTest.count(server, "connection_rejected"));
    }

    @Test
    void newSessionsDoNotTakeTheTokensOfThoseThatComeBack() throws Exception {
        server = cleanup.closeLater(new LockstepProcess(throttled())).start();
        ConnectResponse first = client().handshake(TIMEOUT_MILLIS);
        client().handshake(TIMEOUT_MILLIS);
        requireRefused(0, new byte[16]);
        requireRefused(first.getSessionId(), new byte[16]);
        for (int i = 0; i < 3; i++) { // they weigh two thirds
            resume(first);
        }
        requireRefused(first.getSessionId(), first.getPasswd());
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void throttlesLookAsZooKeepersDo(boolean apache) throws Exception {
        server = cleanup.closeLater(apache ? new ApacheProcess(throttled()) : new LockstepProcess(throttled())).start();
        List<RawClient> two = List.of(client(), client());
        for (RawClient client : two) {
            client.handshake(TIMEOUT_MILLIS);
        }
        requireRefused(0, new byte[16]);
        for (int xid = 1; xid <= 100; xid++) {
            two.get(xid % 2).send(xid, OpCode.SET_DATA, new SetDataRequest("/", new byte[xid == 50 ? 1500 : 10], -1));
        }
        for (int xid = 1; xid <= 100; xid++) {
            var reply = two.get(xid % 2).readReply();
            assertEquals(List.of(xid, ErrorCode.OK), List.of(reply.getXid(), reply.getErr()));
        }
        two.get(0).send(101, OpCode.SET_DATA, new SetDataRequest("/", new byte[2000], -1));
        assertThrows(IOException.class, two.get(0)::readReply);
        assertEquals(1, RefusalsTest.count(server, "connection_rejected"));
        assertEquals(1, RefusalsTest.count(server, "large_requests_rejected"));
    }

    private ServerOptions throttled() {
        return options().set("connection_throttle_tokens", "2").set("connection_throttle_fill_time", "3600000")
                .set("connection_throttle_weight_enabled", "true").set("request_throttle_max_requests", "1")
                .set("largeRequestThreshold", "1000").set("largeRequestMaxBytes", "2000");
    }

    private ServerOptions options() {
        return InProcessServer.embed(new ServerOptions(directory)).set("maxSessionTimeout", "" + TIMEOUT_MILLIS);
    }

    private RawClient client() throws IOException {
        return cleanup.closeLater(new RawClient(server));
    }

    private void resume(ConnectResponse session) throws IOException {
        long id = session.getSessionId();
        assertEquals(id, client().handshake(0, TIMEOUT_MILLIS, id, session.getPasswd()).getSessionId());
    }

    private void requireRefused(long sessionId, byte[] password) throws IOException {
        RawClient client = client();
        assertThrows(IOException.class, () -> client.handshake(0, TIMEOUT_MILLIS, sessionId, password));
        assertTrue(client.isClosedByServer());
    }
}
