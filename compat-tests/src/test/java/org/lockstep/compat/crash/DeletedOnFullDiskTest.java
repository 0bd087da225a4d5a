package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;

/** Needs root. */
@Tag("slow")
@Tag("root")
class DeletedOnFullDiskTest {
    private static final String WAITS = "exits once it has restored its deleted files";
    private static final int REPLACED = 3;
    private static final int STORAGE_FAILED = 16;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aFailedWriteEndsNoProcessThatHasTheOnlyCopyOfItsFiles(int size, @TempDir Path directory) throws Exception {
        try (SmallDiskServers all = new SmallDiskServers()) {
            start(all, directory, size, 200, 16);
            List<Path> fillers = failWithDeletedFiles(all);
            ServerProcess first = all.servers.get(0);

            for (Path filler : fillers) {
                Files.delete(filler);
            }
            assertEquals(STORAGE_FAILED, first.awaitExit(ServerProcess.PATIENCE), first::logTail);
            for (ServerProcess server : all.servers) {
                Await.until(
                        "the files are back",
                        () -> Files.exists(data(all, server).resolve("tail.1")));
                server.stop();
            }
            for (ServerProcess server : all.servers.subList(1, size)) {
                server.launch();
            }
            all.restart();
            for (String path : all.paths) {
                assertArrayEquals(SmallDiskServers.VALUE, all.client().getData(path, false, null));
            }
            for (ServerProcess server : all.servers) {
                assertEquals(-1, server.log().indexOf("damaged-"), server::logTail);
            }
        }
    }

    @Tag("release")
    @Test
    void aServerThatHasStoppedServingKeepsNoReserve(@TempDir Path directory) throws Exception {
        try (SmallDiskServers all = new SmallDiskServers()) {
            start(all, directory, 1, 400, 128);
            Path filler = failWithDeletedFiles(all).get(0);
            ServerProcess server = all.servers.get(0);

            SmallDisk.run("truncate", "-s", "-100M", filler.toString());
            assertEquals(STORAGE_FAILED, server.awaitExit(ServerProcess.PATIENCE), server::logTail);
            all.restart();
            for (String path : all.paths) {
                assertArrayEquals(SmallDiskServers.VALUE, all.client().getData(path, false, null));
            }
        }
    }

    @Tag("release")
    @Test
    void aWaitingServerGivesWayToACopy(@TempDir Path directory) throws Exception {
        try (SmallDiskServers all = new SmallDiskServers()) {
            start(all, directory, 1, 200, 16);
            ServerProcess server = all.servers.get(0);
            Path data = data(all, server);
            Path copy = all.disks.get(0).mount().resolve("copy");
            all.create(1);
            server.stop();
            SmallDisk.run("cp", "-a", data.toString(), copy.toString());
            all.restart();
            Path filler = failWithDeletedFiles(all).get(0);

            server.freeze();
            SmallDisk.run("sh", "-c", "rm -r \"$1\" && mv \"$0\" \"$1\"", copy.toString(), data.toString());
            server.thaw();
            assertEquals(REPLACED, server.awaitExit(ServerProcess.PATIENCE), server::logTail);
            assertTrue(server.log().contains("exits once its directories have not changed"), server::logTail);

            Files.delete(filler);
            all.restart();
            assertArrayEquals(SmallDiskServers.VALUE, all.client().getData(all.paths.get(0), false, null));
            assertNull(all.client().exists(all.paths.get(1), false));
        }
    }

    @Test
    void aStopDuringTheWaitIsLoggedAsALoss(@TempDir Path directory) throws Exception {
        try (SmallDiskServers all = new SmallDiskServers()) {
            start(all, directory, 1, 200, 16);
            failWithDeletedFiles(all);
            ServerProcess server = all.servers.get(0);

            server.stop();
            assertTrue(server.log().contains("It loses those that do not fit"), server::logTail);
        }
    }

    /** A checkpoint that does not fit is tried again, so an I/O error, once armed, must stop the server. */
    private static void start(SmallDiskServers all, Path directory, int count, int diskMegabytes, int reserveMegabytes)
            throws IOException {
        all.customize(options -> {
            Path mount = all.disks.get(Math.max(0, options.serverId() - 1)).mount();
            options.environment(assertDoesNotThrow(() -> new NativeShim.Options(mount)
                    .fail("write:5:1+:state.", arm(all))
                    .environment()));
        });
        all.start(directory, count, diskMegabytes, reserveMegabytes);
    }

    private static Path arm(SmallDiskServers all) {
        return all.disks.get(0).mount().resolveSibling("armed");
    }

    /** Returns the files that fill the disks, once the first server waits for space. */
    private static List<Path> failWithDeletedFiles(SmallDiskServers all) throws Exception {
        all.create(50);
        for (ServerProcess server : all.servers) {
            Await.until(server, () -> hasTable(all, server));
        }
        all.create(50);
        for (ServerProcess server : all.servers) {
            server.freeze();
        }
        List<Path> fillers = new ArrayList<>();
        for (SmallDisk disk : all.disks) {
            SmallDisk.run(
                    "sh", "-c", "rm \"$0\"/data/lockstep-3/*", disk.mount().toString());
            fillers.add(disk.fillCompletely());
        }
        Files.createFile(arm(all));
        for (ServerProcess server : all.servers) {
            server.thaw();
        }
        all.client().delete("/missing", -1, (code, path, context) -> {}, null); // it needs a checkpoint too
        ServerProcess first = all.servers.get(0);
        Await.until("a write fails", () -> !first.isAlive() || first.log().contains(WAITS));
        Files.delete(arm(all));
        assertTrue(first.isAlive(), first::logTail);
        Await.until(first, () -> !first.isServing());
        return fillers;
    }

    private static Path data(SmallDiskServers all, ServerProcess server) {
        return all.disks.get(all.servers.indexOf(server)).mount().resolve("data/lockstep-3");
    }

    private static boolean hasTable(SmallDiskServers all, ServerProcess server) {
        return data(all, server).toFile().list((parent, name) -> name.endsWith(".table")).length > 0;
    }
}
