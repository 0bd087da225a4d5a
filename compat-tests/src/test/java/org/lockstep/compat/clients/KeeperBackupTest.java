package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.Restore;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/** The tools that replay a log without a server, on a log with ClickHouse Keeper's requests. */
@Tag("slow")
class KeeperBackupTest {
    private static final int TIMEOUT_MILLIS = 300_000;
    private static final int LOG_HEADER_BYTES = 36;

    @TempDir
    Path directory;

    private long lastZxid;

    @Test
    void aContinuousBackupAndAnExportAfterACrashHaveTheirEffects() throws Exception {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        int port = FreePorts.next();
        int adminPort = FreePorts.next();
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("server")))
                .port(port)
                .set("keeperExtensions", "true")
                .set("checkpointMillis", "3600000")
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .adminPort(adminPort);
        Set<String> expected = Set.of("/kept", "/kept/child");
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            AdminHttp.awaitListening(server, adminPort);
            writeDuringBackup(port, adminPort, backups);
            server.kill();
            Path exported = directory.resolve("exported");
            Exporter.Result export =
                    Exporter.write(server.dataDir(), server.dataDir(), exported, Progress.lines(line -> {}));
            assertEquals(expected, clientPaths(export.file()));
        }

        Path restored = directory.resolve("restored");
        Restore.Point end = new Restore.Point(lastZxid, Long.MAX_VALUE);
        new Restore(files(backups, "state.").get(0), end, Progress.lines(line -> {}), remark -> {})
                .toDirectory(restored);
        assertEquals(
                expected,
                clientPaths(files(restored.resolve("version-2"), "snapshot.").get(0)));
    }

    private void writeDuringBackup(int port, int adminPort, Path backups) throws Exception {
        ContinuousBackup backup = new ContinuousBackup(ServerProcess.HOST + ":" + adminPort, backups, Long.MAX_VALUE);
        AtomicBoolean stop = new AtomicBoolean();
        FutureTask<Void> running = new FutureTask<>(() -> {
            backup.run(stop::get);
            return null;
        });
        try (RawClient client = new RawClient(
                new FrameSocket(new InetSocketAddress(ServerProcess.HOST, port), TIMEOUT_MILLIS, TIMEOUT_MILLIS))) {
            client.handshake(TIMEOUT_MILLIS);
            createIfNotExists(client, "/old");
            createIfNotExists(client, "/old/child");
            new Thread(running, "backup").start();
            awaitBackup(backups, running);

            removeRecursive(client, "/old");
            for (String path : List.of("/kept", "/kept", "/kept/child", "/gone", "/gone/child")) {
                createIfNotExists(client, path);
            }
            removeRecursive(client, "/gone");
            awaitBackup(backups, running);
        } finally {
            stop.set(true);
        }
        running.get();
    }

    private void createIfNotExists(RawClient client, String path) throws IOException {
        List<Acl> open = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));
        JuteWriter create = new JuteWriter().writeString(path).writeBuffer(null);
        write(client, OpCode.CREATE_IF_NOT_EXISTS, create.writeAcls(open).writeInt(0));
    }

    private void removeRecursive(RawClient client, String path) throws IOException {
        write(
                client,
                OpCode.REMOVE_RECURSIVE,
                new JuteWriter().writeString(path).writeInt(1000));
    }

    private void write(RawClient client, int opcode, JuteWriter body) throws IOException {
        RawClient.Reply reply = client.call(opcode, body);
        assertEquals(ErrorCode.OK, reply.error());
        lastZxid = reply.zxid();
    }

    private void awaitBackup(Path backups, FutureTask<Void> running) throws Exception {
        Await.until("a backup of the last write", () -> {
            assertFalse(running.isDone(), running::toString);
            List<Path> logs = files(backups, "order.");
            return !logs.isEmpty() && reachesLastWrite(logs.get(0));
        });
    }

    private boolean reachesLastWrite(Path log) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(log)))) {
            in.readNBytes(LOG_HEADER_BYTES);
            KeptOrder part = KeptOrder.read(in);
            while (part != null && !(part.isWhole() && part.zxid() >= lastZxid)) {
                part = KeptOrder.read(in);
            }
            return part != null;
        }
    }

    private static List<Path> files(Path parent, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }

    private static Set<String> clientPaths(Path snapshot) throws IOException {
        Set<String> paths = new TreeSet<>();
        SnapshotFile.Sink sink = new SnapshotFile.Sink() {
            @Override
            public void session(long id, int timeoutMillis) {}

            @Override
            public void node(String path, TreeNode node, byte[] data) {
                paths.add(path);
            }
        };
        SnapshotFile.read(snapshot, sink, bytes -> {});
        paths.removeIf(path -> path.length() <= 1 || path.startsWith("/zookeeper"));
        return paths;
    }
}
