package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.Verification;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.io.Progress;

/** Three voters and an observer, whose wall clocks are set through Debian's libfaketime. */
@Tag("slow")
@Tag("release")
class WrongClockTest {
    private static final int VOTERS = 3;
    private static final int OBSERVER = 3;
    private static final int HOUR_SECONDS = 3600;
    private static final long TTL_MILLIS = 1_800_000;
    /** Far above what a busy machine adds, and far below the skew. */
    private static final long TOLERANCE_MILLIS = 30_000;

    private static final Pattern RANGE =
            Pattern.compile("restorable from zxid \\w+ \\((.+?)\\) to zxid \\w+ \\((.+?)\\)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<String> unexpired = new ArrayList<>();
    private final int adminPort = FreePorts.next();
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
            assertRightBackupTimes();
            Await.logged(ensemble.server(1), "s behind the ensemble's time");
            Await.logged(ensemble.server(OBSERVER), "s ahead of the ensemble's time");
            assertSkewIsReported(servers.server(1));

            setClock(1, 0);
            Await.logged(ensemble.server(1), "agrees with the ensemble's time again");

            int reaper = servers.leader(Await.LIMIT);
            int right = (reaper + 1) % VOTERS;
            setClock(reaper, HOUR_SECONDS);
            Await.logged(ensemble.server(reaper), "s ahead of the ensemble's time");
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
                .withoutDemotions() // two right clocks must outvote the wrong one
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
        if (index == 1) {
            options.adminPort(adminPort).set("admin.snapshot.enabled", "true");
        }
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

    private static void assertSkewIsReported(ServerProcess slow) throws IOException {
        String srvr = slow.word("srvr");
        assertTrue(srvr.matches("(?s).*\nClock: 3[56]\\d\\d\\.\\d s behind the ensemble's time\n.*"), srvr);
        Map<String, String> mntr = slow.mntr();
        assertEquals(-1000.0 * HOUR_SECONDS, Long.parseLong(mntr.get("zk_clock_skew_ms")), TOLERANCE_MILLIS);
    }

    /** Creates two TTL znodes through each server. When the short-lived one is gone, the reaper has run. */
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

    /** A restore to a point in time compares the times of the backup with those of the log. */
    private void assertRightBackupTimes() throws Exception {
        Path backups = directory.resolve("backups");
        List<String> report = new ArrayList<>();
        long before = System.currentTimeMillis();
        Await.until("the admin server listens", () -> ensemble.server(1).log().contains(":" + adminPort));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        AtomicBoolean done = new AtomicBoolean();
        try {
            Future<?> backup = thread.submit(() -> {
                new ContinuousBackup(ServerProcess.HOST + ":" + adminPort, backups, Long.MAX_VALUE).run(done::get);
                return null;
            });
            Await.until("the backup follows the log", () -> backup.isDone() || coversRange(backups, report));
            done.set(true);
            Await.value(backup);
        } finally {
            thread.shutdownNow();
        }
        Matcher range = RANGE.matcher(report.toString());
        assertTrue(range.find(), report::toString);
        assertSince(before, Instant.parse(range.group(1)).toEpochMilli(), "the start of the backup");
        assertSince(before, Instant.parse(range.group(2)).toEpochMilli(), "the end of the backup");
    }

    private static boolean coversRange(Path backups, List<String> report) throws IOException {
        report.clear();
        if (Files.isDirectory(backups)) {
            new Verification(Progress.lines(line -> {})).run(backups, report::add);
        }
        return RANGE.matcher(report.toString()).find();
    }

    private static void assertSince(long beforeMillis, long timeMillis, String what) {
        assertTrue(
                beforeMillis - TOLERANCE_MILLIS < timeMillis
                        && timeMillis < System.currentTimeMillis() + TOLERANCE_MILLIS,
                what + " is off by " + (timeMillis - beforeMillis) + " ms");
    }

    private static String create(ZooKeeper client, long ttlMillis) throws Exception {
        Stat stat = new Stat();
        long before = System.currentTimeMillis();
        String path = client.create(
                "/ttl-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, stat, ttlMillis);
        assertSince(before, stat.getCtime(), "the ctime of " + path);
        return path;
    }

    private static ZooKeeper connect(ServerProcess server) throws Exception {
        return JavaClients.connect(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS);
    }
}
