package org.lockstep.dist;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * A program for the platform tests: ZooKeeper clients that keep updating an ephemeral znode each. It exits with 1 as
 * soon as one loses its session, its znode or a write. The argument is the connect string.
 *
 * <p>For each line of input, it waits until every client has written again. It then prints the number of disconnections
 * and the longest time without any write, in milliseconds, both since the previous line.
 */
final class Clients {
    private static final int COUNT = 6;
    private static final int SESSION_MILLIS = Integer.getInteger("sessionMillis", 40_000);
    private static final String PARENT = System.getProperty("parent", "");
    private static final int PAUSE_MILLIS = 200;

    private final AtomicInteger disconnections = new AtomicInteger();
    private long lastWriteNanos = System.nanoTime();
    private long longestGapNanos;

    private Clients() {}

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new Clients().run(arguments[0]);
        System.exit(0);
    }

    private void run(String address) throws Exception {
        List<Writer> writers = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            writers.add(new Writer(new ZooKeeper(address, SESSION_MILLIS, event -> {
                if (event.getState() == Watcher.Event.KeeperState.Disconnected) {
                    disconnections.incrementAndGet();
                }
            })));
        }
        writers.forEach(Thread::start);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (input.readLine() != null) {
            // The first of two writes may have begun earlier.
            List<Integer> targets =
                    writers.stream().map(writer -> writer.acknowledged + 2).toList();
            for (int i = 0; i < COUNT; i++) {
                while (writers.get(i).acknowledged < targets.get(i)) {
                    Thread.sleep(PAUSE_MILLIS / 4);
                }
            }
            System.out.println(disconnections.getAndSet(0) + " " + takeLongestGapMillis());
        }
    }

    private synchronized void countWrite() {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastWriteNanos);
        lastWriteNanos = now;
    }

    private synchronized long takeLongestGapMillis() {
        long millis = TimeUnit.NANOSECONDS.toMillis(longestGapNanos);
        longestGapNanos = 0;
        return millis;
    }

    private final class Writer extends Thread {
        private final ZooKeeper zooKeeper;
        private volatile int acknowledged;
        private String path;
        private int version;

        Writer(ZooKeeper zooKeeper) {
            this.zooKeeper = zooKeeper;
        }

        @Override
        public void run() {
            try {
                while (true) {
                    write();
                    Thread.sleep(PAUSE_MILLIS);
                }
            } catch (KeeperException | InterruptedException e) {
                throw new AssertionError("The client of " + path + " has failed", e);
            }
        }

        private void write() throws KeeperException, InterruptedException {
            try {
                if (path == null) {
                    path = zooKeeper.create(
                            PARENT + "/client", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
                }
                int next = zooKeeper.setData(path, new byte[100], -1).getVersion();
                if (next <= version) {
                    throw new AssertionError(path + " went from version " + version + " to " + next);
                }
                version = next;
                acknowledged++;
                countWrite();
            } catch (KeeperException.ConnectionLossException e) {
                // The client reconnects.
            }
        }
    }
}
