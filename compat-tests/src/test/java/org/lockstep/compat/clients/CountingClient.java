package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.concurrent.FutureTask;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Keeps writes and reads in flight on one connection. Each write names the version that it expects, so the client fails
 * if one is lost, repeated or reordered, and also if the connection closes.
 */
public final class CountingClient implements AutoCloseable {
    private static final int WRITES_PER_BURST = 8;
    private static final int PAUSE_MILLIS = 10;

    private final RawClient client;
    private final String path;
    private final FutureTask<Integer> running = new FutureTask<>(this::run);
    private volatile boolean stopping;
    private volatile int version;

    public CountingClient(int port, String path) throws IOException {
        this.path = path;
        client = new RawClient(ServerProcess.HOST, port);
        client.handshake(40_000);
        client.send(1, OpCode.create, new CreateRequest(path, null, Ids.OPEN_ACL_UNSAFE, 1));
        assertEquals(0, client.readReply().getErr());
        new Thread(running, "counting-client").start();
    }

    private int run() throws Exception {
        while (!stopping) {
            for (int next = version; next < version + WRITES_PER_BURST; next++) {
                client.send(2 * next + 2, OpCode.setData, new SetDataRequest(path, new byte[10], next));
                client.send(2 * next + 3, OpCode.exists, new ExistsRequest(path, false));
            }
            for (int next = version; next < version + WRITES_PER_BURST; next++) {
                assertEquals(
                        next + 1,
                        client.readReply(new SetDataResponse()).getStat().getVersion());
                assertEquals(2 * next + 3, client.readReply().getXid());
            }
            version += WRITES_PER_BURST;
            Thread.sleep(PAUSE_MILLIS);
        }
        return version;
    }

    /** Waits for more writes to succeed, and stops. Throws if anything has gone wrong since the start. */
    void finish() throws Exception {
        int before = version;
        Await.until("more writes to " + path, () -> version > before + WRITES_PER_BURST || running.isDone());
        stopping = true;
        Await.value(running);
    }

    /** As {@link #finish}, and that server must have every write. */
    public void finishAndCompareWith(ServerProcess server) throws Exception {
        finish();
        try (RawClient other = RawClient.withSession(server.port(), 40_000)) {
            other.call(OpCode.setData, new SetDataRequest(path, null, version));
        }
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        client.close();
    }
}
