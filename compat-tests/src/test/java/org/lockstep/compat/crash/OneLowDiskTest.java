package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDiskServers.VALUE;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** The third of three servers has a small disk, and clients of the others must not notice when it fills. Needs root. */
@Tag("slow")
@Tag("root")
class OneLowDiskTest {
    private static final int DISK_MEGABYTES = 300;
    private static final int VALUES_PER_MEGABYTE = 10;
    private static final int GROWTH_MEGABYTES = 120;
    private static final int QUEUE_MEGABYTES = 160;
    private static final int KEPT_MEGABYTES = 25;
    private static final int LOW_MEGABYTES = 50;
    private static final int EXHAUSTED_MEGABYTES = 14;
    private static final int FULL_MEGABYTES = 3;
    private static final long MORE_THAN_ANY_DISK = 1L << 50;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final String LACKS = "it lacks about";
    private static final String STOPPED = "its disk is too full";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path scratch;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final List<String> paths = new ArrayList<>();
    private final List<Path> foreignFiles = new ArrayList<>();
    private final int metricsPort = FreePorts.next();
    private SmallDisk disk;
    private EnsembleProcesses ensemble;
    private ServerProcess first;
    private ServerProcess sick;
    private ZooKeeper client;

    @Tag("release")
    @Test
    void aVoterThatHasStoppedSaysSoAndUsesItsReserveFileWhenItIsNeeded() throws Exception {
        start(0, options -> {});
        leaveFree(EXHAUSTED_MEGABYTES);
        createUntilStopped();
        Await.until(first, () -> first.status("View: ").endsWith("; disk full 3)"));
        assertFalse(first.status("View: ").contains("catching up"));
        assertTrue(sick.word("mntr").endsWith("not currently serving requests\nzk_disk_low\t1\n"));
        Await.logged(sick, "metricsProvider.httpPort: listening");
        Await.until(sick, () -> scrape().lines().anyMatch(line -> line.matches("lockstep_disk_low 1(\\.0)?")));

        leaveFree(FULL_MEGABYTES);
        grow(2 * FULL_MEGABYTES);
        ensemble.server(1).kill();

        Await.view(first, "1,3");
        deleteOne();
        assertTrue(reserveFileMegabytes() > 0, "nothing is left for a start");
        assertHasAllZnodes();
    }

    @Test
    @Tag("release")
    void aVoterThatTheDataHasOutgrownSurvivesTheOthersRestartsAndItsOwn() throws Exception {
        start(0, options -> {});
        ServerProcess second = ensemble.server(1);
        long fileMegabytes = reserveFileMegabytes();
        leaveFree(EXHAUSTED_MEGABYTES);
        createUntilStopped();
        grow(LOW_MEGABYTES); // more than fits with the reserve file

        second.kill();
        Await.logged(sick, "Writes need this server, but its disk has no space");
        ensemble.options().get(1).set("diskReserveBytes", Long.toString(MORE_THAN_ANY_DISK));
        second.start();
        Await.view(first, "1,2");
        sync(client);
        Await.until(sick, () -> !tryCreate());
        assertEquals(fileMegabytes, reserveFileMegabytes(), sick::logTail);

        for (int i = 0; i < 2; i++) {
            sick.kill();
            sick.launch();
            Await.until(sick, () -> sick.status("Cause: ").contains(STOPPED));
            deleteOne();
            assertTrue(disk.freeBytes() > EXHAUSTED_MEGABYTES << 20, sick::logTail);
            assertEquals(fileMegabytes / 4, reserveFileMegabytes(), sick::logTail);
        }

        first.stop();
        second.stop();
        first.launch();
        second.start();
        deleteOne();
        Await.until(sick, () -> sick.status("Cause: ").contains(STOPPED));
        assertTrue(disk.freeBytes() > EXHAUSTED_MEGABYTES << 20, sick::logTail);

        freeSpace();
        Await.until(sick, sick::isServing);
        assertHasAllZnodes();
    }

    @Tag("release")
    @Test
    void aRestartThatNeedsAVoterSucceedsIfTheQueueThatItHasMissedFitsInItsLog() throws Exception {
        restartAfterQueue(QUEUE_MEGABYTES + LOW_MEGABYTES);

        Await.until(sick, () -> sick.log().contains(LACKS) || sick.isServing());
        assertFalse(sick.log().contains(LACKS), sick::logTail);
        Await.view(first, "1,3");
        deleteOne();
        assertHasAllZnodes();
    }

    @Test
    @Tag("release")
    void otherwiseThatVoterSaysHowMuchItLacks() throws Exception {
        restartAfterQueue(QUEUE_MEGABYTES / 2);
        Await.logged(sick, LACKS);
        Matcher message = Pattern.compile(LACKS + " (\\d+) MB").matcher(sick.log());
        assertTrue(message.find());
        long lackedMegabytes = Long.parseLong(message.group(1));
        assertTrue(lackedMegabytes < QUEUE_MEGABYTES / 2, sick::logTail);

        try (RandomAccessFile foreign = new RandomAccessFile(foreignFiles.get(0).toFile(), "rw")) {
            foreign.setLength(foreign.length() - (lackedMegabytes << 20));
        }
        Await.view(first, "1,3");
        deleteOne();
        assertHasAllZnodes();
    }

    /** The third server is down while items pass through a queue. Then only it and the first one start again. */
    private void restartAfterQueue(int freeMegabytes) throws Exception {
        start(0, options -> {});
        sick.stop();
        leaveFree(freeMegabytes);
        Op add = Op.create("/item", VALUE, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        for (long bytes = 0; bytes < (long) QUEUE_MEGABYTES << 20; bytes += VALUES_PER_MEGABYTE * VALUE.length) {
            client.multi(client.multi(Collections.nCopies(VALUES_PER_MEGABYTE, add)).stream()
                    .map(result -> Op.delete(((OpResult.CreateResult) result).getPath(), -1))
                    .toList());
        }
        ensemble.server(1).kill();
        first.kill();
        first.launch();
        sick.launch();
    }

    @Test
    @Tag("release")
    void aVoterStepsOutReplacesAFailedMemberAndReturns() throws Exception {
        start(0, options -> {});
        ZooKeeper local = connect(sick);
        leaveFree(LOW_MEGABYTES);
        createUntilLogged("its disk is nearly full");
        Await.view(first, "1,2");
        create(local, null);
        local.close();
        assertEquals(1, SmallDisk.metric(sick, "zk_disk_low"));
        Await.until(sick, () -> status().contains("Server 3 is on standby: its disk is nearly full"));
        assertFalse(status().contains("one server may be restarted"));

        ensemble.server(1).stop();
        Await.view(first, "1,3");
        ensemble.server(1).launch();
        Await.until(sick, () -> {
            assertTrue(tryCreate(), ensemble::logTails);
            return ensemble.server(1).isServing();
        });
        Await.view(first, "1,2");

        leaveFree(EXHAUSTED_MEGABYTES);
        createUntilStopped();
        assertTrue(status().contains(STOPPED));
        for (int i = 0; i < 2 * EXHAUSTED_MEGABYTES; i++) { // more log than it has space for
            client.multi(Collections.nCopies(VALUES_PER_MEGABYTE, Op.setData(paths.get(0), VALUE, -1)));
        }

        ensemble.server(1).kill();
        Await.view(first, "1,3");
        deleteOne();
        leaveFree(EXHAUSTED_MEGABYTES); // takes what the reserve file has released
        Await.until(sick, () -> !tryCreate());
        deleteOne();

        ensemble.server(1).start();
        Await.view(first, "1,2");
        Await.until(sick, this::tryCreate);
        assertFalse(first.log().contains("no longer reports a full disk"), "the limit has lapsed, and was not lifted");

        Await.until(sick, () -> sick.status("Cause: ").contains(STOPPED));
        freeSpace();
        Await.until(sick, sick::isServing);
        assertHasAllZnodes();
    }

    @Test
    @Tag("release")
    void aVoterThatTheDataOutgrowsReturnsAfterDeletesAndAFullDiskFailsNoCreate() throws Exception {
        start(0, options -> {});
        outgrowAndShrink();
        freeSpace();
        Await.view(first, "1,2,3");

        leaveFree(1);
        foreignFiles.add(disk.fillCompletely());
        grow(10);
        freeSpace();
        sick.kill(); // it has exited, unless it stopped following in time
        sick.start();
        assertHasAllZnodes();
    }

    @Test
    @Tag("release")
    void anObserverNeverLimitsTheVoters() throws Exception {
        start(1, options -> {});
        outgrowAndShrink();
        assertHasAllZnodes();
    }

    @Test
    @Tag("release")
    void aReconfigThatNeedsAStoppedVoterIsRolledBack() throws Exception {
        start(0, options -> {});
        leaveFree(EXHAUSTED_MEGABYTES);
        createUntilStopped();
        var admin = cleanup.closeLater(new ZooKeeperAdmin(first.connectString(), TIMEOUT_MILLIS, event -> {}));

        assertThrows(KeeperException.NewConfigNoQuorum.class, () -> admin.reconfigure(null, "2", null, -1, null));
        assertTrue(tryCreate());
    }

    private void outgrowAndShrink() throws Exception {
        leaveFree(GROWTH_MEGABYTES);
        while (!sick.log().contains(STOPPED) && paths.size() < DISK_MEGABYTES * VALUES_PER_MEGABYTE) {
            assertTrue(sick.isAlive(), sick::logTail);
            grow();
        }
        // It logs that only once it has lagged for a while, and a fast machine writes all of this sooner.
        Await.logged(sick, STOPPED);
        while (paths.size() < GROWTH_MEGABYTES * VALUES_PER_MEGABYTE) {
            grow();
        }
        assertTrue(sick.isAlive(), sick::logTail);
        List<String> surplus = paths.subList(KEPT_MEGABYTES * VALUES_PER_MEGABYTE, paths.size());
        client.multi(surplus.stream().map(path -> Op.delete(path, -1)).toList());
        surplus.clear();
        Await.until(sick, sick::isServing);
    }

    private void start(int observers, Consumer<ServerOptions> healthyOptions) throws Exception {
        disk = cleanup.closeLater(new SmallDisk(scratch.resolve("small"), DISK_MEGABYTES));
        ensemble = new EnsembleProcesses(Kind.LOCKSTEP, 3, observers, Place.LOOPBACK, scratch, options -> {
            options.patient()
                    .withoutDemotions()
                    .set("checkpointMillis", "500")
                    .set("diskReserveBytes", "64m")
                    .set("reconfigEnabled", "true")
                    .set("skipACL", "yes")
                    .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
            if (options.serverId() == 3) {
                disk.use(options)
                        .set(
                                "metricsProvider.className",
                                "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                        .set("metricsProvider.httpHost", ServerProcess.HOST)
                        .set("metricsProvider.httpPort", Integer.toString(metricsPort));
            } else {
                healthyOptions.accept(options);
            }
        });
        cleanup.closeLater(ensemble).start();
        first = ensemble.server(0);
        sick = ensemble.server(2);
        client = connect(first);
        create(client, VALUE);
        Await.view(first, observers == 0 ? "1,2,3" : "1,2");
        Await.until(sick, () -> reserveFileMegabytes() == disk.mount().toFile().getTotalSpace() / 10 >> 20);
    }

    private long reserveFileMegabytes() {
        return disk.mount().resolve("data/lockstep.reserve").toFile().length() >> 20;
    }

    private String scrape() throws IOException {
        URI metrics = URI.create("http://" + sick.host() + ":" + metricsPort + "/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private ZooKeeper connect(ServerProcess server) throws IOException {
        return cleanup.closeLater(new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, event -> {}));
    }

    private void leaveFree(int megabytes) throws IOException {
        Path file = disk.mount().resolve("foreign" + foreignFiles.size());
        long bytes = Math.max(1, disk.freeBytes() - ((long) megabytes << 20));
        SmallDisk.run("fallocate", "-l", Long.toString(bytes), file.toString());
        foreignFiles.add(file);
    }

    private void freeSpace() throws IOException {
        for (Path file : foreignFiles) {
            Files.delete(file);
        }
        foreignFiles.clear();
    }

    private void create(ZooKeeper through, byte[] data) throws Exception {
        paths.add(through.create("/n", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
    }

    /** A member that has waited long for a replacement drops its connections. */
    private void deleteOne() throws Exception {
        sync(client);
        client.delete(paths.remove(paths.size() - 1), -1);
    }

    /** Also waits until the client is connected. */
    private void sync(ZooKeeper through) throws Exception {
        Await.until(sick, () -> {
            CompletableFuture<Integer> result = new CompletableFuture<>();
            through.sync("/", (code, path, context) -> result.complete(code), null);
            return result.get() == KeeperException.Code.OK.intValue();
        });
    }

    private void grow(int megabytes) throws Exception {
        for (int i = 0; i < megabytes; i++) {
            grow();
        }
    }

    /** Adds about a megabyte. */
    private void grow() throws Exception {
        Op create = Op.create("/n", VALUE, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        for (OpResult result : client.multi(Collections.nCopies(VALUES_PER_MEGABYTE, create))) {
            paths.add(((OpResult.CreateResult) result).getPath());
        }
    }

    private boolean tryCreate() throws Exception {
        try {
            create(client, null);
            return true;
        } catch (KeeperException.SystemErrorException e) {
            return false;
        }
    }

    private void createUntilLogged(String text) throws Exception {
        Await.until(sick, () -> {
            assertTrue(tryCreate(), ensemble::logTails);
            return sick.log().contains(text);
        });
    }

    private void createUntilStopped() throws Exception {
        createUntilLogged(STOPPED);
        Await.until(sick, () -> sick.status("Cause: ").contains(STOPPED));
    }

    private String status() throws Exception {
        return new ScriptRunner(scratch, "zkStatus.sh")
                .run(ensemble.connectString())
                .out();
    }

    private void assertHasAllZnodes() throws Exception {
        ZooKeeper local = connect(sick);
        sync(local);
        assertEquals(Set.copyOf(client.getChildren("/", false)), Set.copyOf(local.getChildren("/", false)));
        for (String path : paths) {
            assertArrayEquals(client.getData(path, false, null), local.getData(path, false, null), path);
        }
        local.close();
    }
}
