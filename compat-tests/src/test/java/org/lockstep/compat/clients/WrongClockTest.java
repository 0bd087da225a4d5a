package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Three voters and an observer, whose wall clocks are set through Debian's libfaketime. */
@Tag("slow")
class WrongClockTest {
    private static final int VOTERS = 3;
    private static final int OBSERVER = 3;
    private static final int HOUR_SECONDS = 3600;
    private static final long TTL_MILLIS = 1_800_000;
    /** Far above what a busy machine adds, and far below the skew. */
    private static final long TOLERANCE_MILLIS = 30_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<String> unexpired = new ArrayList<>();
    private EnsembleProcesses ensemble;

    @Test
    void oneWrongClockChangesNeitherZnodeTimesNorTtls() throws Exception {
        try (EnsembleProcesses servers = new EnsembleProcesses(
                EnsembleProcesses.Kind.LOCKSTEP,
                VOTERS + 1,
                1,
                EnsembleProcesses.Place.LOOPBACK,
                directory,
                this::configure)) {
            ensemble = servers;
            setClock(1, -HOUR_SECONDS);
            setClock(OBSERVER, HOUR_SECONDS);
            servers.start();
            assertRightTimes(1, OBSERVER, 0, 2);
            awaitLog(1, "s behind the ensemble's time");
            awaitLog(OBSERVER, "s ahead of the ensemble's time");

            setClock(1, 0);
            awaitLog(1, "agrees with the ensemble's time again");

            int reaper = servers.leader(Await.LIMIT);
            int right = (reaper + 1) % VOTERS;
            setClock(reaper, HOUR_SECONDS);
            awaitLog(reaper, "s ahead of the ensemble's time");
            assertRightTimes(reaper, right);

            // The remaining voters disagree, and one of them then forgets what was agreed.
            servers.server((reaper + 2) % VOTERS).stop();
            assertRightTimes(reaper, right);
            servers.server(reaper).stop();
            servers.server(reaper).start();
            servers.server(right).awaitServing(Await.LIMIT);
            assertRightTimes(reaper, right);
            assertFalse(servers.server(right).log().contains("ahead of the ensemble's time"));
        }
    }

    private void configure(ServerOptions options) {
        int index = options.serverId() - 1;
        setClock(index, 0);
        options.patient()
                .heapMegabytes(128)
                .set("extendedTypesEnabled", "true")
                .jvmFlag("-Dznode.container.checkIntervalMs=100")
                .environment(Map.of(
                        "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                        "FAKETIME_TIMESTAMP_FILE", clockFile(index).toString(),
                        "FAKETIME_CACHE_DURATION", "1",
                        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                        "NO_FAKE_STAT", "1"));
    }

    private Path clockFile(int index) {
        return directory.resolve("clock-" + index);
    }

    private void setClock(int index, int offsetSeconds) {
        try {
            Path next = Files.writeString(directory.resolve("next-clock"), "%+d\n".formatted(offsetSeconds));
            Files.move(next, clockFile(index), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitLog(int index, String text) throws Exception {
        ServerProcess server = ensemble.server(index);
        Await.until("server " + (index + 1) + " logs: " + text, () -> server.log().contains(text));
    }

    /** Creates two TTL znodes through each server. The deletion of the short-lived one shows that the reaper has run. */
    private void assertRightTimes(int... indexes) throws Exception {
        for (int index : indexes) {
            ZooKeeper client = connect(ensemble.server(index));
            try {
                unexpired.add(create(client, TTL_MILLIS));
                String shortLived = create(client, 1);
                Await.until(shortLived + " expires", () -> client.exists(shortLived, false) == null);
                for (String path : unexpired) {
                    assertNotNull(client.exists(path, false), path + " was deleted before its TTL had passed");
                }
            } finally {
                client.close();
            }
        }
    }

    private static String create(ZooKeeper client, long ttlMillis) throws Exception {
        Stat stat = new Stat();
        long before = System.currentTimeMillis();
        String path = client.create(
                "/ttl-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, stat, ttlMillis);
        long after = System.currentTimeMillis();
        assertTrue(
                before - TOLERANCE_MILLIS < stat.getCtime() && stat.getCtime() < after + TOLERANCE_MILLIS,
                "the ctime of " + path + " is off by " + (stat.getCtime() - before) + " ms");
        return path;
    }

    private static ZooKeeper connect(ServerProcess server) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        Await.open("a session at " + server.connectString(), connected);
        return client;
    }
}
