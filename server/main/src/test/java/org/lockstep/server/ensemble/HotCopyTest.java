package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Recovery;

/**
 * Copies the directories of running servers under load, and restores the copies. {@code -Dcopy.tools=tar,cp,rsync}
 * chooses the programs for the large tree.
 */
@Tag("slow")
class HotCopyTest {
    private static final int BATCH = 20;
    private static final List<String> TOOLS =
            List.of(System.getProperty("copy.tools", "tar,cp").split(","));

    @TempDir
    private Path temp;

    /** The number of each acknowledged znode, by its zxid. */
    private final ConcurrentNavigableMap<Long, Integer> acknowledged = new ConcurrentSkipListMap<>();

    private volatile boolean writes = true;
    private FutureTask<Void> load;
    private TestClient holder;
    private long lockZxid;
    private int treeSize;

    /** Returns the exit code, because the tools complain of files that change or vanish. */
    static int run(Object... words) throws Exception {
        return new ProcessBuilder(Stream.of(words).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private EmbeddedEnsemble servers(String name, int size, boolean separateLog) {
        EmbeddedEnsemble servers = new EmbeddedEnsemble(temp.resolve(name), "durable", size).patient();
        if (separateLog) {
            servers.with(1, "dataLogDir", temp.resolve(name).resolve("log").toString());
        }
        return size == 1 ? servers.listing(1) : servers;
    }

    /** The snapshots of the restart have the session and the lock, which a restore must not bring back. */
    private void fillAndLoad(EmbeddedEnsemble servers, int size, int znodes) throws Exception {
        treeSize = znodes;
        servers.startAll();
        holder = servers.client(1);
        for (int made = 0; made < znodes; made += 1000) {
            holder.createMany("tree" + made + "-", 1000, 200);
        }
        lockZxid = holder.call(OpCode.CREATE, TestClient.createBody("/lock", "", 1))
                .zxid();
        holder.close();
        for (int id = 1; id <= size; id++) {
            servers.restart(id);
            assertTrue(servers.has(id, "/lock"));
        }
        load = new FutureTask<>(() -> write(servers));
        new Thread(load, "load").start();
        servers.await("the load runs", () -> acknowledged.size() > BATCH);
    }

    private Void write(EmbeddedEnsemble servers) throws Exception {
        try (TestClient client = servers.client(1)) {
            for (int next = 0; writes; Thread.sleep(5)) {
                for (int i = 0; i < BATCH; i++) {
                    client.gather(OpCode.CREATE, TestClient.createBody("/load" + (next + i), "x".repeat(500)));
                }
                client.flush();
                for (int i = 0; i < BATCH; i++) {
                    TestClient.Frame reply = client.read();
                    assertEquals(ErrorCode.OK, reply.err());
                    acknowledged.put(reply.zxid(), next++);
                }
            }
        }
        return null;
    }

    private void endLoad() throws Exception {
        writes = false;
        load.get();
    }

    private static void copy(String tool, Path from, Path to) throws Exception {
        Files.createDirectories(to);
        switch (tool) {
            case "tar" -> {
                run("tar", "czf", to + ".tgz", "-C", from, ".");
                assertEquals(0, run("tar", "xzf", to + ".tgz", "-C", to));
            }
            case "cp" -> run("cp", "-r", from + "/.", to);
            default -> run(tool, "-a", from + "/", to);
        }
    }

    private static void assertRefusesAndNamesRecover(EmbeddedEnsemble restored) {
        StartException refusal = assertThrows(StartException.class, () -> restored.start(1));
        assertTrue(refusal.getMessage().contains("zkServer.sh recover"), refusal::getMessage);
    }

    /** Recovers server 1, and checks that it has exactly the writes up to the zxid that it reports. */
    private Findings recoverAndCheck(EmbeddedEnsemble restored, int size) throws Exception {
        OwnSnapshot snapshot = OwnSnapshot.newestIn(restored.dataDir(1));
        ServerConfig config = restored.config(1);
        Findings found;
        UUID ensembleId;
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            found = ServerRecovery.prepare(recovery, config);
            ensembleId = recovery.commit().outcome().ensembleId();
        }
        System.out.printf("snapshot %x, recovered %x: %s%n", snapshot.zxid(), found.lastZxid(), found.problems());
        assertTrue(found.lastZxid() >= snapshot.zxid(), found::toString);
        for (int id = 2; id <= size; id++) {
            try (Recovery recovery = Recovery.open(restored.dataDir(id), restored.dataDir(id))) {
                recovery.prepareToJoin(ensembleId);
                recovery.commit();
            }
        }
        restored.startAll();
        Map.Entry<Long, Integer> last = acknowledged.floorEntry(found.lastZxid());
        int loaded = last == null ? 0 : last.getValue() + 1;
        try (TestClient client = restored.client(size)) {
            Exception expired = assertThrows(
                    IOException.class,
                    () -> new TestClient(restored.clientPort(size), holder.sessionId, holder.password, lockZxid));
            assertEquals("session expired", expired.getMessage());
            restored.await("the lock is free", () -> !client.exists("/lock"));
            assertTrue(loaded == 0 || client.exists("/load" + (loaded - 1)));
            assertFalse(client.exists("/load" + loaded));
            assertEquals(treeSize + loaded + 1, childrenOfRoot(client));
            assertTrue(client.create("/after", "").zxid() > acknowledged.lastKey());
        }
        assertEquals(List.of(), restored.failures);
        return found;
    }

    private static int childrenOfRoot(TestClient client) throws Exception {
        var stat = client.call(OpCode.EXISTS, TestClient.getBody("/", false)).body();
        for (int i = 0; i < 14; i++) { // the 56 bytes before numChildren
            stat.readInt();
        }
        return stat.readInt();
    }

    private static void deleteTables(Path dataDir) throws IOException {
        try (Stream<Path> files = Files.list(dataDir.resolve("lockstep-3"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("state\\.(?!manifest).*")) {
                    Files.delete(file);
                }
            }
        }
    }

    @Test
    void aCopyIsRefusedAndRecoveredWhetherItIsWholeOrHasOnlyItsSnapshot() throws Exception {
        try (EmbeddedEnsemble original = servers("original", 1, false);
                EmbeddedEnsemble whole = servers("whole", 1, false);
                EmbeddedEnsemble torn = servers("torn", 1, true)) {
            fillAndLoad(original, 1, 1000);
            endLoad();
            copy("tar", original.dataDir(1), whole.dataDir(1));
            copy("cp", original.dataDir(1), torn.dataDir(1));
            deleteTables(torn.dataDir(1));
            run("sh", "-c", "rm \"$0\"/*log.mdb* \"$0\"/.log.mdb* \"$0\"/tail.*", torn.dataDir(1) + "/lockstep-3");

            assertRefusesAndNamesRecover(whole);
            assertEquals(Findings.Coverage.COPIED, recoverAndCheck(whole, 1).coverage());
            assertRefusesAndNamesRecover(torn);
            assertTrue(recoverAndCheck(torn, 1).problems().toString().contains("Lockstep wrote it at"));
        }
    }

    /** A dataLogDir is not copied. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCopyOfALargeTreeUnderLoadGivesBackItsSnapshot(boolean separateLog) throws Exception {
        List<EmbeddedEnsemble> copies = new ArrayList<>();
        try (EmbeddedEnsemble original = servers("original", 1, separateLog).with("snapshotIntervalMillis", "1000")) {
            fillAndLoad(original, 1, 100_000);
            for (int i = 0; i < 6; i++) {
                int before = acknowledged.size();
                original.await("more is written", () -> acknowledged.size() > before + 2000);
                copies.add(servers("copy" + i, 1, separateLog));
                copy(
                        TOOLS.get(i % TOOLS.size()),
                        original.dataDir(1),
                        copies.getLast().dataDir(1));
            }
            endLoad();
        }
        for (EmbeddedEnsemble copy : copies) {
            try (copy) {
                assertRefusesAndNamesRecover(copy);
                recoverAndCheck(copy, 1);
            }
        }
    }

    /** Without their tables, the members cannot repair each other. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesOnThreeServersAreRecovered(boolean ofOneServer) throws Exception {
        try (EmbeddedEnsemble restored = servers("restored", 3, false);
                LogLines log = new LogLines()) {
            try (EmbeddedEnsemble original = servers("original", 3, false)) {
                fillAndLoad(original, 3, 20_000);
                for (int id = 1; id <= 3; id++) {
                    copy("tar", original.dataDir(ofOneServer ? 1 : id), restored.dataDir(id));
                    deleteTables(restored.dataDir(id));
                }
                endLoad();
            }
            for (int id = 1; id <= 3; id++) {
                try {
                    restored.start(id);
                } catch (StartException refusal) {
                    assertTrue(refusal.getMessage().contains("zkServer.sh recover"), refusal::getMessage);
                }
            }
            restored.await("the log names the command", () -> restored.server(1) == null || log.has("recover"));
            System.out.println(log.containing("recover"));
            assertThrows(IOException.class, () -> new TestClient(restored.clientPort(1)).close());
            IntStream.rangeClosed(1, 3)
                    .filter(id -> restored.server(id) != null)
                    .forEach(restored::stop);
            recoverAndCheck(restored, 3);
        }
    }
}
