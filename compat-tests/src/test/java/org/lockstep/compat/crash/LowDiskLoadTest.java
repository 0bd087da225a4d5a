package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDiskServers.VALUE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Fills disks with values of 100 kB, then keeps overwriting them, or deleting a few and filling up again. Both loads
 * run on one server and on three, all at once. Needs root.
 *
 * <p>{@code -DlowDisk.seconds=N} sets how long they run once their disks are full. {@code -DlowDisk.fullSize=true} uses
 * disks of 700 MB and 2 GB, 11 GB in all, and requires creates to resume within 15 s of the deletes.
 */
@Tag("slow")
@Tag("root")
@Tag("release")
class LowDiskLoadTest {
    private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("lowDisk.seconds", 10));
    private static final boolean FULL_SIZE = Boolean.getBoolean("lowDisk.fullSize");
    private static final int OVERWRITE_MEGABYTES = FULL_SIZE ? 700 : 180;
    private static final int DELETE_MEGABYTES = FULL_SIZE ? 2048 : 420;
    private static final Duration RESUME_LIMIT = FULL_SIZE ? Duration.ofSeconds(15) : ServerProcess.PATIENCE;
    private static final int RESERVE_MEGABYTES = 16;
    private static final int DELETED_ONE_IN = 14;

    /** Refusals end by themselves while merges are at work, so a disk is full once they have lasted this long. */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    @TempDir
    Path scratch;

    private interface Load {
        /** Returns a summary. */
        String run(SmallDiskServers servers) throws Exception;
    }

    @Test
    void serversStayUpAndDeletesLetCreatesResume() {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> runs = new ArrayList<>();
        for (int count : new int[] {1, 3}) {
            runs.add(threads.submit(() -> run("overwrites", count, OVERWRITE_MEGABYTES, LowDiskLoadTest::overwrite)));
            runs.add(threads.submit(() -> run("deletes", count, DELETE_MEGABYTES, LowDiskLoadTest::deleteAndRefill)));
        }
        threads.shutdown();
        assertAll(runs.stream().<Executable>map(run -> run::get));
    }

    private Void run(String name, int count, int megabytes, Load load) throws Exception {
        try (SmallDiskServers servers = new SmallDiskServers()) {
            servers.start(scratch.resolve(name + count), count, megabytes, RESERVE_MEGABYTES);
            long start = System.nanoTime();
            fill(servers);
            long fillSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            String summary = load.run(servers);
            servers.assertAllAlive();
            for (String path : servers.paths) {
                assertArrayEquals(VALUE, servers.client().getData(path, false, null), path);
            }
            System.out.printf(
                    "%s on %d x %d MB: filled in %d s, %d znodes; %s%n",
                    name, count, megabytes, fillSeconds, servers.paths.size(), summary);
            return null;
        }
    }

    private static void fill(SmallDiskServers servers) throws InterruptedException {
        long lastCreated = System.nanoTime();
        while (System.nanoTime() - lastCreated < FULL_AFTER_NANOS) {
            if (servers.create(Integer.MAX_VALUE) > 0) {
                lastCreated = System.nanoTime();
            }
            Thread.sleep(50);
        }
    }

    private static String overwrite(SmallDiskServers servers) throws Exception {
        Random random = new Random(1);
        long end = System.nanoTime() + RUN_NANOS;
        long count = 0;
        do {
            String path = servers.paths.get(random.nextInt(servers.paths.size()));
            Await.until(servers.servers.get(0), () -> trySet(servers, path));
            servers.assertAllAlive();
            count++;
        } while (System.nanoTime() - end < 0);
        int deletedOneIn = FULL_SIZE ? DELETED_ONE_IN : 3; // a small disk has little data beside its reserve
        return count + " overwrites, then creates resumed after " + deleteAndResume(servers, deletedOneIn) + " ms";
    }

    private static boolean trySet(SmallDiskServers servers, String path) throws Exception {
        try {
            servers.client().setData(path, VALUE, -1);
            return true;
        } catch (KeeperException.SystemErrorException e) {
            return false;
        }
    }

    private static String deleteAndRefill(SmallDiskServers servers) throws Exception {
        long end = System.nanoTime() + RUN_NANOS;
        int fullCount = servers.paths.size();
        List<Long> resumeMillis = new ArrayList<>();
        do {
            resumeMillis.add(deleteAndResume(servers, DELETED_ONE_IN));
            // Up to the reserve can stay unused: a low disk must regain more than it, and tolerates some waste.
            int regained = fullCount - (RESERVE_MEGABYTES << 20) / VALUE.length;
            Await.until(servers.servers.get(0), () -> {
                servers.create(Integer.MAX_VALUE);
                return servers.paths.size() >= regained;
            });
            fill(servers);
        } while (System.nanoTime() - end < 0);
        return "creates resumed after " + resumeMillis + " ms";
    }

    /** Returns the milliseconds from the deletes to the first create. */
    private static long deleteAndResume(SmallDiskServers servers, int oneIn) throws Exception {
        List<Op> deletes = new ArrayList<>();
        for (int i = servers.paths.size() - 1; i >= 0; i -= oneIn) {
            deletes.add(Op.delete(servers.paths.remove(i), -1));
        }
        for (int from = 0; from < deletes.size(); from += 100) {
            servers.client().multi(deletes.subList(from, Math.min(deletes.size(), from + 100)));
        }
        long start = System.nanoTime();
        Await.until(servers.servers.get(0), () -> servers.create(1) == 1);
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(took.compareTo(RESUME_LIMIT) <= 0, () -> "creates resume after " + took + "\n" + servers.logTails());
        return took.toMillis();
    }
}
