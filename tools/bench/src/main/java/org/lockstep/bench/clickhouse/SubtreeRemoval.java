package org.lockstep.bench.clickhouse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.HdrHistogram.Histogram;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.BulkWriter;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Times the removal of a subtree, while another client of the same server reads an unrelated znode. */
@NullMarked
final class SubtreeRemoval {
    private static final String TOP = "/zkbench-subtree";
    private static final String UNRELATED = "/zkbench-unrelated";
    private static final int ZNODES_PER_DIRECTORY = 1000;
    /** The default of the shell's deleteall. */
    private static final int BATCH_SIZE = 1000;

    private static final int TIMEOUT_MILLIS = 40_000;
    private static final int ERROR_OFFSET = Integer.BYTES + Long.BYTES;
    private static final long READ_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Long enough for Lockstep to checkpoint the new znodes, so that it has to read them from its store. */
    private static final int SETTLE_MILLIS = 2000;

    record Result(double millis, Histogram readNanos) {
        /** Also counts the reads that a stall has kept the client from sending. */
        Histogram atConstantRate() {
            return readNanos.copyCorrectedForCoordinatedOmission(READ_INTERVAL_NANOS);
        }
    }

    private interface Removal {
        void run() throws IOException, KeeperException, InterruptedException;
    }

    private SubtreeRemoval() {}

    /** @param oneRequest whether to send removeRecursive, or to do what the shell's deleteall does */
    static Result measure(InetSocketAddress server, int znodes, boolean oneRequest) throws IOException {
        try (BenchClient client = new BenchClient(server, TIMEOUT_MILLIS)) {
            fill(client, znodes);
            Sleep.millis(SETTLE_MILLIS);
            Result result = oneRequest ? removeRecursive(server, client) : deleteAll(server, client);
            if (client.getData(TOP) != null) {
                throw new IOException(TOP + " was not removed");
            }
            return result;
        } catch (KeeperException e) {
            throw new IOException("deleteall failed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static void fill(BenchClient client, int znodes) throws IOException {
        client.createPath(UNRELATED);
        client.createPath(TOP);
        byte[] value = new byte[BenchOptions.VALUE_BYTES];
        try (BulkWriter writer = client.bulk()) {
            for (int i = 0; i < znodes; i++) {
                String directory = TOP + "/" + i / ZNODES_PER_DIRECTORY;
                writer.create(i % ZNODES_PER_DIRECTORY == 0 ? directory : directory + "/znode-" + i, value);
            }
        }
    }

    private static Result removeRecursive(InetSocketAddress server, BenchClient reader)
            throws IOException, KeeperException, InterruptedException {
        try (FrameSocket socket = new FrameSocket(server, TIMEOUT_MILLIS, TIMEOUT_MILLIS)) {
            socket.send(FrameSocket.handshake(0, TIMEOUT_MILLIS, 0, new byte[16]));
            socket.readFrame();
            return whileReading(reader, () -> {
                socket.send(FrameSocket.newFrame()
                        .writeInt(1)
                        .writeInt(OpCode.REMOVE_RECURSIVE)
                        .writeString(TOP)
                        .writeInt(Integer.MAX_VALUE));
                int error = ByteBuffer.wrap(socket.readFrame()).getInt(ERROR_OFFSET);
                if (error != ErrorCode.OK) {
                    throw new IOException("removeRecursive failed with error " + error);
                }
            });
        }
    }

    private static Result deleteAll(InetSocketAddress server, BenchClient reader)
            throws IOException, KeeperException, InterruptedException {
        ZooKeeper zk = new ZooKeeper(server.getHostString() + ":" + server.getPort(), TIMEOUT_MILLIS, event -> {});
        try {
            zk.exists(TOP, false); // waits for the session
            return whileReading(reader, () -> ZKUtil.deleteRecursive(zk, TOP, BATCH_SIZE));
        } finally {
            zk.close();
        }
    }

    private static Result whileReading(BenchClient reader, Removal removal)
            throws IOException, KeeperException, InterruptedException {
        AtomicBoolean done = new AtomicBoolean();
        Background<Histogram> reads = new Background<>("reader", () -> readUntil(done, reader));
        long startNanos = System.nanoTime();
        try {
            removal.run();
        } finally {
            done.set(true);
        }
        return new Result((System.nanoTime() - startNanos) / 1e6, reads.join());
    }

    private static Histogram readUntil(AtomicBoolean done, BenchClient reader) throws IOException {
        Histogram nanos = new Histogram(3);
        do {
            long startNanos = System.nanoTime();
            reader.getData(UNRELATED);
            nanos.recordValue(System.nanoTime() - startNanos);
            Sleep.millis(1);
        } while (!done.get());
        return nanos;
    }
}
