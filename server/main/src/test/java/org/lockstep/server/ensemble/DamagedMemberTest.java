package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.OpCode;

/** Files of one member's data directory that are damaged: it sets them aside and rejoins, without help. */
@Tag("slow")
class DamagedMemberTest {
    private static final int NODES = 300;
    private static final int PAGE_BYTES = 4096;
    private static final int LARGE_BYTES = 120_000;
    private static final String NEEDLE = "what it holds";
    private static final long PATIENCE_NANOS = 120_000_000_000L;

    @TempDir
    Path dir;

    private Path file(int id, String name) {
        return dir.resolve("server" + id).resolve("lockstep-3").resolve(name);
    }

    /** Every page but the headers is garbage. */
    private void spoil(int id, String name) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(file(id, name).toFile(), "rw")) {
            for (long at = 2 * PAGE_BYTES; at < Math.min(file.length(), 1 << 20); at += PAGE_BYTES) {
                file.seek(at);
                file.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16});
            }
        }
    }

    private static void write(EmbeddedEnsemble ensemble, int id, String prefix) throws Exception {
        write(ensemble, id, prefix, 200);
    }

    private static void write(EmbeddedEnsemble ensemble, int id, String prefix, int bytes) throws Exception {
        try (TestClient client = new TestClient(ensemble.clientPort(id))) {
            client.createMany(prefix, NODES, bytes);
        }
    }

    /** Its large siblings give it a block of its own, which a start has no reason to read. */
    private static void createNeedle(EmbeddedEnsemble ensemble, int id) throws Exception {
        StateTables.await(ensemble, id);
        String padding = ".".repeat(PAGE_BYTES);
        try (TestClient client = new TestClient(ensemble.clientPort(id))) {
            assertEquals(0, client.create("/parent", "").err());
            assertEquals(0, client.create("/parent/a", padding).err());
            assertEquals(0, client.create("/parent/read", NEEDLE + padding).err());
            assertEquals(0, client.create("/parent/z", padding).err());
        }
    }

    private static void stopAll(EmbeddedEnsemble ensemble) {
        for (int id = 1; id <= 3; id++) {
            ensemble.stop(id);
        }
    }

    private long setAside(int id) throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve("server" + id))) {
            return files.filter(file -> file.getFileName().toString().startsWith("damaged-")).count();
        }
    }

    private void damageAndReturn(EmbeddedEnsemble ensemble, int id, String name, boolean sameDisk, int nodes) throws Exception {
        long before = setAside(id);
        String format = Files.exists(file(id, "FORMAT")) ? Files.readString(file(id, "FORMAT")) : "";
        ensemble.startAll();
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.failures.isEmpty(), name + ": " + ensemble.failures);
        assertTrue(ensemble.server(id).nodeCount() >= nodes, name + ": " + ensemble.server(id).nodeCount() + " nodes are left");
        assertEquals(before + 1, setAside(id), name);
        assertEquals(before + 1, ((Gauge<?>) ensemble.server(id).metrics().getGauges().get("storage.set.aside")).getValue());
        if (sameDisk) {
            assertEquals(format, Files.readString(file(id, "FORMAT")), name);
        } else {
            assertNotEquals(format, Files.readString(file(id, "FORMAT")), name);
        }
        write(ensemble, id, id + name + before + "-");
        stopAll(ensemble);
    }

    @Test
    void aMemberSetsDamagedFilesAsideAndRejoins() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).with("checkpointMillis", "100")
                .with("logKeptBytes", "64k")) {
            ensemble.form();
            write(ensemble, 1, "a");
            StateTables.await(ensemble, 1);
            StateTables.await(ensemble, 2);
            stopAll(ensemble);
            StateTables.flip(ensemble.dataDir(1), "x".repeat(200));
            damageAndReturn(ensemble, 1, "table", true, NODES);
            Files.delete(file(2, "state.manifest"));
            damageAndReturn(ensemble, 2, "state.manifest", true, 2 * NODES);
            spoil(1, "log.mdb");
            damageAndReturn(ensemble, 1, "log.mdb", false, 3 * NODES);
            Files.writeString(file(3, "FORMAT"), "");
            damageAndReturn(ensemble, 3, "FORMAT", false, 4 * NODES);
        }
    }

    /** Too large to be checked at the start, and nobody asks for the node whose data has a flipped bit. */
    @Test
    void aLargeStateIsCheckedAndMendedWhileTheOthersServe() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.form();
            write(ensemble, 1, "large", LARGE_BYTES);
            createNeedle(ensemble, 3);
            ensemble.stop(3);
            ensemble.start(3);
            ensemble.awaitMember(2, 3);
            awaitUntil(ensemble, () -> isChecked(ensemble.server(3)));
            assertEquals(0, setAside(3), "it is sound");

            ensemble.stop(3);
            StateTables.flip(ensemble.dataDir(3), NEEDLE);
            ensemble.start(3);
            awaitUntil(ensemble, () -> setAside(3) == 1);
            ensemble.awaitMember(3, 3);
            assertHas(ensemble, 3, "/parent/read");
        }
    }

    /** The file is damaged under a server that has checked it, and only a client's read comes upon that. */
    @Test
    void damageThatAReadComesUponIsMended() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.form();
            createNeedle(ensemble, 3);
            ensemble.stop(3);
            ensemble.start(3);
            ensemble.awaitView(2, 1, 2, 3);
            StateTables.flip(ensemble.dataDir(3), NEEDLE);
            CompletableFuture<Void> asking = CompletableFuture.runAsync(() -> askUntilStartedOver(ensemble.server(3)));
            try (TestClient client = new TestClient(ensemble.clientPort(3))) {
                assertThrows(IOException.class, () -> client.call(OpCode.GET_DATA, TestClient.getBody("/parent/read", false)));
            }
            awaitUntil(ensemble, () -> setAside(3) == 1);
            ensemble.awaitView(3, 1, 2, 3);
            assertHas(ensemble, 3, "/parent/read");
            asking.join();
        }
    }

    /** As the banner does, and whoever embeds a server: between two event loops there is none to take the question. */
    private static void askUntilStartedOver(LockstepServer server) {
        while (server.startOverCount() == 0) {
            server.lastZxid();
            server.nodeCount();
            server.memberIds();
        }
    }

    /** A copy that has truncated a file looks like damage, which a member would repair and a standalone server would exit for. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aFileThatACopyHasTruncatedLeadsToARefusedStart(int size) throws Exception {
        try (LogLines log = new LogLines();
                EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", size).with("scrubIntervalMillis", "50")) {
            ensemble.startAll();
            ensemble.create(1, "/a");
            StateTables.await(ensemble, 1);
            Path manifest = file(1, "state.manifest");
            byte[] copy = Files.readAllBytes(manifest);
            ensemble.await("server 1 has decided", () -> {
                Files.write(manifest, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
                return log.has("Other data was put in place") || !ensemble.failures.isEmpty() || setAside(1) > 0;
            });
            assertEquals(0, setAside(1));
            assertTrue(log.has("Other data was put in place"), ensemble.failures.toString());
            Files.write(manifest, copy);
            ensemble.stop(1);
            assertTrue(assertThrows(StartException.class, () -> ensemble.start(1)).getMessage().contains("replaced only in part"));
        }
    }

    /** An observer is nobody to copy from. */
    @Test
    void theOnlyVoterKeepsItsDamagedState() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 2).withObserver(2)) {
            ensemble.start(1);
            ensemble.awaitView(1, 1);
            createNeedle(ensemble, 1);
            ensemble.stop(1);
            StateTables.flip(ensemble.dataDir(1), NEEDLE);
            assertTrue(assertThrows(StartException.class, () -> ensemble.start(1)).getMessage().contains(".table is damaged"));
            assertEquals(0, setAside(1));
        }
    }

    private static boolean isChecked(LockstepServer server) {
        return server.metrics().getGauges().get("state.checked").getValue().equals(1L);
    }

    private static void assertHas(EmbeddedEnsemble ensemble, int id, String path) throws IOException {
        try (TestClient client = new TestClient(ensemble.clientPort(id))) {
            assertEquals(0, client.call(OpCode.GET_DATA, TestClient.getBody(path, false)).err());
        }
        assertEquals(List.of(), ensemble.failures, "no process would have ended");
    }

    private static void awaitUntil(EmbeddedEnsemble ensemble, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (!condition.call()) {
            assertTrue(ensemble.failures.isEmpty() && System.nanoTime() < end, "waited in vain; failures " + ensemble.failures);
            Thread.sleep(10);
        }
    }

    /** It lacks what no log has any more, and without it there is no view: it copies the state of the other one. */
    @Test
    void anOlderCopyOfADiskGoesOnWithOneOther() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).with("checkpointMillis", "100")
                .with("logKeptBytes", "64k")) {
            ensemble.form();
            ensemble.stop(3);
            ensemble.awaitView(2, 1, 2);
            write(ensemble, 1, "a");
            awaitQuiet("server1");
            copy("server1", "older");
            for (int round = 0; round < 5; round++) {
                write(ensemble, 2, "b" + round + "-", 10_000);
                awaitQuiet("server2"); // the log is trimmed only after a checkpoint, by the next writes
            }
            ensemble.stop(1);
            ensemble.stop(2);
            ensemble.wipe(1);
            copy("older", "server1");
            ensemble.start(1);
            ensemble.start(2);
            ensemble.awaitView(3, 1, 2);
            assertTrue(ensemble.failures.isEmpty(), "" + ensemble.failures);
            assertTrue(ensemble.startedOver(1), "the log of server 2 had it all: this shows nothing");
            assertTrue(ensemble.server(1).nodeCount() >= 6 * NODES, ensemble.server(1).nodeCount() + " nodes are left");
            ensemble.stop(1);
            ensemble.stop(2);
        }
    }

    /** Nothing has been written there for a while: a copy is whole. */
    private void awaitQuiet(String server) throws Exception {
        long changedMillis;
        do {
            Thread.sleep(100);
            changedMillis = 0;
            try (Stream<Path> files = Files.list(dir.resolve(server).resolve("lockstep-3"))) {
                for (Path file : files.toList()) {
                    changedMillis = Math.max(changedMillis, file.toFile().lastModified()); // 0 if a merge has deleted it
                }
            }
        } while (System.currentTimeMillis() - changedMillis < 500);
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, dir.resolve(to).resolve(dir.resolve(from).relativize(file)));
            }
        }
    }

    /** Blank disks begin an ensemble, and an empty one at that: not those that hold the place of damaged ones. */
    @Test
    void damagedDisksNeverBeginAnEnsembleAnew() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.form();
            stopAll(ensemble);
            for (int id = 1; id <= 3; id++) {
                spoil(id, "log.mdb");
            }
            ensemble.startAll();
            long end = System.nanoTime() + 2_000_000_000L; // as long as the first view took, several times over
            while (System.nanoTime() < end) {
                for (int id = 1; id <= 3; id++) {
                    assertEquals(0, ensemble.server(id).viewId(), "an empty ensemble began in place of the damaged one");
                    assertEquals(1, setAside(id));
                }
                Thread.sleep(50);
            }
        }
    }
}
