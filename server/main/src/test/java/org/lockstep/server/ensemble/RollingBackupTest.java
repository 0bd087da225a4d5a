package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.Restore;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.backup.Verification;
import org.lockstep.server.EmbeddedAdmin;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** A continuous backup of all servers has no gap while they restart one by one under writes, with a new setting. */
@Tag("slow")
class RollingBackupTest {
    private static final int SERVERS = 3;
    private static final int PERSISTENT_WITH_TTL = 5;
    private static final Progress QUIET = Progress.lines(line -> {});

    @TempDir
    private Path directory;

    /** The zxid of each acknowledged create. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private volatile boolean writing = true;
    private volatile boolean following = true;

    @Tag("release")
    @Test
    void everyMomentOfARollingRestartCanBeRestored() throws Exception {
        // The backup follows only members, and the test waits for it to use each server.
        Path backups = directory.resolve("backups");
        List<Long> moments = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(directory, "no-sync", SERVERS)
                .with("checkpointMillis", "50")
                .withoutDemotions()) {
            ensemble.form();
            List<SnapshotSource> sources = new ArrayList<>();
            for (int id = 1; id <= SERVERS; id++) {
                sources.add(new SnapshotSource(EmbeddedAdmin.open(ensemble, id), null, Duration.ofSeconds(60)));
                ensemble.client(id).close();
            }
            Future<?> backup = threads.submit(() -> {
                new ContinuousBackup(sources, backups, Long.MAX_VALUE, messages::add).run(() -> !following);
                return null;
            });
            ensemble.await("all servers stand by", () -> isAccepted(sources.get(1)) && isAccepted(sources.get(2)));
            for (int id = 1; id <= SERVERS; id++) {
                int server = id;
                threads.submit(() -> write(ensemble, server));
            }
            ensemble.with("extendedTypesEnabled", "true");
            for (int id = 1; id <= SERVERS; id++) {
                awaitWrites(ensemble);
                SnapshotSource restarted = sources.get(id - 1);
                messages.clear();
                ensemble.stop(id);
                moments.add(awaitWrites(ensemble));
                ensemble.await("the backup has noticed", () -> hasMessage("transactions from " + restarted));
                messages.clear();
                ensemble.start(id);
                ensemble.awaitView(1, 1, 2, 3);
                moments.add(awaitWrites(ensemble));
                ensemble.await("the restarted server stands by", () -> isAccepted(restarted));
            }
            writing = false;
            ensemble.await("the new setting is in force", () -> createWithTtl(ensemble));
            moments.add(acknowledged.get("/ttl"));
            ensemble.await("the backup has everything", () -> backup.isDone() || covers(backups, "/ttl"));
            following = false;
            backup.get();
        } finally {
            writing = false;
            threads.shutdownNow();
        }

        List<String> report = new ArrayList<>();
        assertEquals(List.of(), new Verification(QUIET).run(backups, report::add));
        assertEquals(1, report.size(), report::toString);
        for (long zxid : moments) {
            Set<String> restored = restore(backups, zxid);
            acknowledged.forEach((path, created) -> assertEquals(created <= zxid, restored.contains(path), path));
        }
    }

    private boolean hasMessage(String text) {
        assertFalse(messages.stream().anyMatch(line -> line.contains("cannot be restored")), messages::toString);
        return messages.stream().anyMatch(line -> line.contains(text));
    }

    private boolean isAccepted(SnapshotSource server) {
        return hasMessage(server + " is ready");
    }

    private Void write(EmbeddedEnsemble ensemble, int server) throws InterruptedException {
        int count = 0;
        while (writing) {
            try (TestClient client = new TestClient(ensemble.clientPort(server))) {
                while (writing) {
                    String path = "/w" + server + "-" + count++;
                    TestClient.Frame reply = client.create(path, "");
                    if (reply.err() == ErrorCode.OK) {
                        acknowledged.put(path, reply.zxid());
                    }
                    Thread.sleep(2);
                }
            } catch (IOException e) {
                Thread.sleep(20);
            }
        }
        return null;
    }

    /** Returns the zxid of the last write. */
    private long awaitWrites(EmbeddedEnsemble ensemble) throws Exception {
        int before = acknowledged.size();
        ensemble.await("clients write", () -> acknowledged.size() > before + 100);
        return acknowledged.values().stream().max(Long::compare).orElseThrow();
    }

    private boolean createWithTtl(EmbeddedEnsemble ensemble) throws Exception {
        try (TestClient client = ensemble.client(1)) {
            var body = TestClient.createBody("/ttl", "");
            body.truncate(body.length() - Integer.BYTES);
            TestClient.Frame reply = client.call(
                    OpCode.CREATE_TTL, body.writeInt(PERSISTENT_WITH_TTL).writeLong(3_600_000));
            acknowledged.put("/ttl", reply.zxid());
            return reply.err() == ErrorCode.OK;
        }
    }

    private boolean covers(Path backups, String path) throws Exception {
        try {
            assertTrue(restore(backups, acknowledged.get(path)).contains(path));
            return true;
        } catch (ZooKeeperDataException e) {
            Thread.sleep(300);
            return false;
        }
    }

    private Set<String> restore(Path backups, long zxid) throws IOException {
        List<Path> states;
        try (Stream<Path> files = Files.list(backups)) {
            states = files.filter(file -> file.getFileName().toString().startsWith("state."))
                    .toList();
        }
        assertEquals(1, states.size(), messages::toString);
        Path dataDir = Files.createTempDirectory(directory, "restored");
        new Restore(states.get(0), new Restore.Point(zxid, Long.MAX_VALUE), QUIET, messages::add).toDirectory(dataDir);
        Set<String> paths = new HashSet<>();
        SnapshotFile.Sink sink = new SnapshotFile.Sink() {
            @Override
            public void session(long id, int timeoutMillis) {
                // only znodes are compared
            }

            @Override
            public void node(String path, TreeNode node, byte[] data) {
                paths.add(path);
            }
        };
        SnapshotFile.read(dataDir.resolve("version-2/snapshot." + Long.toHexString(zxid)), sink, bytes -> {});
        return paths;
    }
}
