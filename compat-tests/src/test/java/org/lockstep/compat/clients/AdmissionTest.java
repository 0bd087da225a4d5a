package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Who gets in at a server process whose limits bite. */
class AdmissionTest {
    private static final int TIMEOUT_MILLIS = 600_000;

    @TempDir
    Path directory;
    private final List<RawClient> clients = new ArrayList<>();
    private ServerProcess server;

    @AfterEach
    void end() throws IOException {
        server.close();
        for (RawClient client : clients) {
            client.close();
        }
    }

    @Test
    void aFullServerTakesOnlySessionsThatComeBack() throws Exception {
        server = new LockstepProcess(options().set("maxCnxns", "30")).start();
        ConnectResponse first = client().handshake(TIMEOUT_MILLIS);
        for (int i = 1; i < 30; i++) {
            client().handshake(TIMEOUT_MILLIS);
        }
        requireRefused(0, new byte[16]);
        requireRefused(first.getSessionId(), new byte[16]);
        resume(first);
        assertEquals(2, RefusalsTest.count(server, "connection_rejected"));
    }

    private ServerOptions options() {
        return new ServerOptions(directory).heapMegabytes(128).set("maxSessionTimeout", "" + TIMEOUT_MILLIS);
    }

    private RawClient client() throws IOException {
        RawClient client = new RawClient(server.host(), server.port());
        clients.add(client);
        return client;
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
