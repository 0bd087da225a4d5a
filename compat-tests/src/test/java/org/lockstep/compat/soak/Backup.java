package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.migration.TreeText;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A continuous backup by {@code bin/lockstep}, and the trees that it must be able to restore. */
final class Backup implements AutoCloseable {
    private final Ensemble ensemble;
    private final Path directory;
    private final Path files;
    private final ScriptRunner script;
    private final List<Moment> moments = new ArrayList<>();
    private Running follower;

    private record Moment(long zxid, Map<String, String> tree) {}

    Backup(Ensemble ensemble, Path parent) throws IOException {
        this.ensemble = ensemble;
        directory = Files.createDirectories(parent.resolve("backup"));
        files = directory.resolve("files");
        script = new ScriptRunner(directory, "lockstep").asShipped().environment("ZK_AUTH", Server.SUPER_USER);
    }

    void start() throws Exception {
        String servers = ensemble.servers().stream().map(Server::adminAddress).collect(Collectors.joining(","));
        follower = script.start("backup", "backup", "--follow", "--server", servers, "--to", files.toString());
        Await.until("the backup begins", () -> {
            assertRunning();
            return follower.said().contains("later transactions go to");
        });
    }

    void assertRunning() {
        assertTrue(follower.process().isAlive(), () -> "the backup has ended: " + follower.said());
    }

    /** Remembers the tree as it is now. No workload may be running. */
    void markMoment() throws Exception {
        moments.add(ensemble.ask(
                client -> new Moment(client.setData(Ephemerals.ROOT, null, -1).getMzxid(), tree(client))));
    }

    int moments() {
        return moments.size();
    }

    /** Restores each marked moment into a new server, and compares data, stats and ACLs. */
    void checkRestores() throws Exception {
        for (Moment moment : moments) {
            Path home = Files.createDirectories(directory.resolve("restored-" + Long.toHexString(moment.zxid())));
            try (ServerProcess server = new LockstepProcess(new ServerOptions(home))) {
                restore(moment.zxid(), server.dataDir());
                ZooKeeper client =
                        JavaClients.connect(server.start().connectString(), 2 * Ensemble.SESSION_TIMEOUT_MILLIS);
                try {
                    TreeText.assertRestored(moment.tree(), tree(client));
                } finally {
                    client.close();
                }
            }
        }
        assertEquals(1, states().size(), () -> "the backup has gaps: " + follower.said());
    }

    /** Tries again, because the backup lags a little behind the ensemble. */
    private void restore(long zxid, Path dataDir) throws Exception {
        Await.untilEmpty("failures of the restore", () -> {
            assertRunning();
            String state = states().floorEntry(zxid).getValue().toString();
            String moment = "0x" + Long.toHexString(zxid);
            try (Running restore = script.start("restore", "restore", "--to-zxid", moment, state, dataDir.toString())) {
                return restore.process().waitFor() == 0 ? List.of() : List.of(restore.said());
            }
        });
    }

    /** The files {@code state.ZXID}. Each gap adds one. */
    private NavigableMap<Long, Path> states() throws IOException {
        NavigableMap<Long, Path> states = new TreeMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(files, "state.*")) {
            for (Path file : all) {
                String zxid = file.getFileName().toString().substring("state.".length());
                if (zxid.matches("\\p{XDigit}+")) {
                    states.put(Long.parseLong(zxid, 16), file);
                }
            }
        }
        return states;
    }

    /** Without the sessions' own znodes, which keep changing. */
    private static Map<String, String> tree(ZooKeeper client) throws Exception {
        Map<String, String> tree = TreeText.of(client);
        tree.keySet().removeIf(path -> path.startsWith(Ephemerals.ROOT));
        return tree;
    }

    @Override
    public void close() {
        if (follower != null) {
            follower.close();
        }
    }
}
