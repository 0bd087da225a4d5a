package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** A server, with {@code lockstep backup --rotate} and {@code lockstep restore} as processes. */
final class BackedUpServer implements AutoCloseable {
    private static final long LARGE_UNDELETE_SECONDS = 900;

    final ServerProcess server;
    final Path backups;
    final String adminAddress;
    private final ScriptRunner lockstep;
    private final List<ZooKeeper> clients = new ArrayList<>();
    private ScriptRunner.Running backup;

    BackedUpServer(Path directory) throws Exception {
        backups = directory.resolve("backups");
        lockstep = new ScriptRunner(directory, "lockstep").environment("TZ", "Asia/Kolkata");
        int adminPort = FreePorts.next();
        adminAddress = "127.0.0.1:" + adminPort;
        ServerOptions options = new ServerOptions(Files.createDirectories(directory.resolve("server")))
                .heapMegabytes(1000)
                .adminPort(adminPort)
                .set("DigestAuthenticationProvider.superDigest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        server = new LockstepProcess(options).start();
    }

    void useSuperUser() {
        useUser("super:secret");
    }

    /** @param user {@code USER:PASSWORD} for later commands, or empty */
    void useUser(String user) {
        lockstep.environment("ZK_AUTH", user);
    }

    void environment(String name, String value) {
        lockstep.environment(name, value);
    }

    ZooKeeper connect() throws Exception {
        ZooKeeper client = new ZooKeeper(server.connectString(), 40_000, event -> {});
        clients.add(client);
        Await.until("the client connects", () -> client.getState().isConnected());
        return client;
    }

    ScriptRunner.Running launchBackup(String name, String rotate, int keep) throws IOException {
        return lockstep.start(
                name,
                "backup",
                "--follow",
                "--server=" + server.connectString(),
                "--to=" + backups,
                "--rotate=" + rotate,
                "--keep=" + keep);
    }

    void startBackup(String rotate, int keep) throws Exception {
        backup = launchBackup("backup", rotate, keep);
        awaitLogged("Verified ");
    }

    void killBackup() {
        if (backup != null) {
            backup.close();
        }
    }

    String log() {
        return backup.said();
    }

    void awaitLogged(String text) throws Exception {
        Await.untilEmpty("the backup logs " + text, () -> log().contains(text) ? List.of() : List.of(log()));
    }

    List<Path> states() throws IOException {
        return BackupFiles.list(backups);
    }

    Path newest() throws IOException {
        List<Path> states = states();
        return states.get(states.size() - 1);
    }

    void awaitBackedUp() throws Exception {
        long zxid = Long.decode(server.status("Zxid: "));
        Await.until("the backup has every write", () -> {
            Path state = newest();
            return Files.exists(BackupFiles.orderOf(state))
                    && BackupExtent.read(state).last().zxid() >= zxid;
        });
    }

    /** Just after a rotation, the older backup has not yet reached the start of the newer one. */
    void awaitNoGap() throws Exception {
        List<Path> states = states();
        for (int i = 1; i < states.size(); i++) {
            Path older = states.get(i - 1);
            long zxid = BackupFiles.zxidOf(states.get(i));
            Await.until(
                    older + " reaches the next backup",
                    () -> BackupExtent.read(older).last().zxid() >= zxid);
        }
    }

    /** Restores from the directory, and returns the output. */
    String restore(int exitCode, String... arguments) throws Exception {
        ScriptRunner.Run run = lockstep.run(
                "restore",
                Stream.concat(Stream.of(backups.toString()), Stream.of(arguments))
                        .toArray(String[]::new));
        assertEquals(exitCode, run.code(), run::toString);
        return run.out() + run.err();
    }

    String undelete(int exitCode, String path, String... options) throws Exception {
        awaitBackedUp();
        return restore(
                exitCode,
                Stream.concat(Stream.of("--undelete", path, "--server", server.connectString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Chooses every deletion if the tool asks, as it does if a busy machine has stalled the deletes. */
    void undeleteAll(String path) throws Exception {
        awaitBackedUp();
        String[] arguments = {backups.toString(), "--undelete", path, "--server", server.connectString()};
        ScriptRunner.Run run = lockstep.start("restore", "restore", arguments).await(LARGE_UNDELETE_SECONDS);
        if (run.code() != 0) {
            undelete(0, path, "--deletion", listedRange(run.toString()));
        }
    }

    /** Creates {@code top/dI/nJ}. Each znode's data is its path. */
    static void createTree(ZooKeeper client, String top, int parents, int children) throws Exception {
        client.multi(List.of(create(top)));
        for (int i = 0; i < parents; i++) {
            List<Op> creates = new ArrayList<>(List.of(create(top + "/d" + i)));
            for (int j = 0; j < children; j++) {
                creates.add(create(top + "/d" + i + "/n" + j));
            }
            client.multi(creates);
        }
    }

    private static Op create(String path) {
        return Op.create(
                path, path.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** From the first to the last deletion that the tool has listed. */
    static String listedRange(String output) {
        LongSummaryStatistics zxids = Pattern.compile("Deletion (0x\\w+):")
                .matcher(output)
                .results()
                .mapToLong(found -> Long.decode(found.group(1)))
                .summaryStatistics();
        return "0x%x..0x%x".formatted(zxids.getMin(), zxids.getMax());
    }

    /** The first group of {@code regex}. */
    static String find(String regex, String output) {
        Matcher matcher = Pattern.compile(regex).matcher(output);
        assertTrue(matcher.find(), () -> regex + " is not in: " + output);
        return matcher.group(1);
    }

    static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "'" + part + "' is not in: " + output);
        }
    }

    @Override
    public void close() {
        killBackup();
        try (server) {
            for (ZooKeeper client : clients) {
                client.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
