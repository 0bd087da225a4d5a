package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Single requests touch more data than the server's heap holds. The {@code touched.*} properties scale the run. */
@Tag("slow")
@Tag("release")
@Tag("release")
class LargeZnodesHeapTest {
    private static final int ZNODES = Integer.getInteger("touched.znodes", 150);
    private static final int DATA_BYTES = Integer.getInteger("touched.bytes", 1_000_000);
    private static final int HEAP_MEGABYTES = Integer.getInteger("touched.heap", 96);
    private static final int SERVERS = Integer.getInteger("touched.servers", 1);
    private static final String FEATURE_LEVEL = System.getProperty("touched.level", "auto");

    @TempDir
    Path directory;

    private EnsembleProcesses servers;
    private ZooKeeper writer;
    private ZooKeeper reader;

    @AfterEach
    void stop() throws InterruptedException {
        disconnect();
        servers.close();
    }

    @Test
    void multisOverLargeZnodesAreAppliedAndReplayed() throws Exception {
        servers = EnsembleProcesses.standaloneOrEnsemble(Kind.LOCKSTEP, SERVERS, directory, this::configure);
        start();
        reader.create("/other", new byte[1], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 0; i < ZNODES; i++) {
            writer.create(path(i), data(i), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }

        List<Op> failing = new ArrayList<>(each(path -> Op.delete(path, -1)));
        failing.add(Op.check("/missing", -1));
        whileReading(
                "rollback", () -> assertThrows(KeeperException.NoNodeException.class, () -> writer.multi(failing)));
        List<Op> creates = each(path -> Op.create(path + "/c", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
        whileReading("create children", () -> writer.multi(creates));
        whileReading("close the session", () -> {
            writer.close();
            return null;
        });
        disconnect();
        for (ServerProcess server : servers.servers()) {
            server.stop();
        }

        start();
        for (int i = 0; i < ZNODES; i += ZNODES / 50) {
            assertArrayEquals(data(i), writer.getData(path(i), false, null));
        }
        whileReading("delete", () -> writer.multi(each(path -> Op.delete(path, -1))));
        servers.killAll();
        disconnect();

        long killed = System.nanoTime();
        start();
        System.out.printf("replay: %d ms%n", (System.nanoTime() - killed) / 1_000_000);
        assertEquals(2, reader.getChildren("/", false).size());
        for (ServerProcess server : servers.servers()) {
            String log = server.log();
            assertFalse(log.contains("OutOfMemoryError"), server::logTail);
            String recovery = log.substring(log.lastIndexOf("Recovered "));
            assertFalse(recovery.contains("replayed 0 slots"), recovery);
        }
    }

    /** With so long an interval, no checkpoint follows the deletes, and the restart has to replay them. */
    private ServerOptions configure(ServerOptions options) {
        return options.heapMegabytes(HEAP_MEGABYTES)
                .set("featureLevel", FEATURE_LEVEL)
                .set("checkpointMillis", "600000")
                .set("maxSessionTimeout", "120000");
    }

    private void start() throws Exception {
        servers.start();
        writer = new ZooKeeper(servers.server(0).connectString(), 120_000, event -> {});
        reader = new ZooKeeper(servers.server(SERVERS - 1).connectString(), 120_000, event -> {});
        reader.exists("/other", false);
    }

    private void disconnect() throws InterruptedException {
        for (ZooKeeper client : new ZooKeeper[] {writer, reader}) {
            if (client != null) {
                client.close();
            }
        }
    }

    /** A lost connection fails a read, and with it the test. */
    private void whileReading(String name, Callable<?> request) throws Exception {
        long start = System.nanoTime();
        FutureTask<?> task = new FutureTask<>(request);
        new Thread(task).start();
        long longestNanos = 0;
        int reads = 0;
        for (; !task.isDone(); reads++) {
            long before = System.nanoTime();
            reader.getData("/other", false, null);
            longestNanos = Math.max(longestNanos, System.nanoTime() - before);
            Thread.sleep(5);
        }
        task.get();
        System.out.printf(
                "%s: %d ms; %d reads, the longest %d ms%n",
                name, (System.nanoTime() - start) / 1_000_000, reads, longestNanos / 1_000_000);
        servers.servers().forEach(server -> assertTrue(server.isAlive(), server::logTail));
    }

    private static List<Op> each(Function<String, Op> op) {
        return IntStream.range(0, ZNODES).mapToObj(i -> op.apply(path(i))).toList();
    }

    private static String path(int index) {
        return "/" + index;
    }

    private static byte[] data(int index) {
        return ByteBuffer.allocate(DATA_BYTES)
                .putInt(DATA_BYTES - Integer.BYTES, index)
                .array();
    }
}
