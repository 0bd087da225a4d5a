package org.lockstep.bench.clickhouse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.BulkWriter;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.support.Sleep;

/** Times the removal of a subtree, while another client of the same server reads an unrelated znode. */
@NullMarked
final class SubtreeRemoval {
    private static final String TOP = "/zkbench-subtree";
    private static final String UNRELATED = "/zkbench-unrelated";
    private static final int ZNODES_PER_DIRECTORY = 1000;
    /** The default of the shell's deleteall. */
    private static final int BATCH_SIZE = 1000;

    private static final int TIMEOUT_MILLIS = 40_000;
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
            Result result = oneRequest ? whileReading(server, () -> client.removeRecursive(TOP)) : deleteAll(server);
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

    private static Result deleteAll(InetSocketAddress server)
            throws IOException, KeeperException, InterruptedException {
        ZooKeeper zk = new ZooKeeper(server.getHostString() + ":" + server.getPort(), TIMEOUT_MILLIS, event -> {});
        try {
            zk.exists(TOP, false); // waits for the session
            return whileReading(server, () -> ZKUtil.deleteRecursive(zk, TOP, BATCH_SIZE));
        } finally {
            zk.close();
        }
    }

    private static Result whileReading(InetSocketAddress server, Removal removal)
            throws IOException, KeeperException, InterruptedException {
        try (PacedClient reader = PacedClient.reader(server, UNRELATED)) {
            long startNanos = System.nanoTime();
            removal.run();
            if (reader.isLost()) {
                throw new IOException("the reader of " + UNRELATED + " lost its connection");
            }
            return new Result((System.nanoTime() - startNanos) / 1e6, reader.take());
        }
    }
}
