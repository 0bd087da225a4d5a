package org.lockstep.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryOwner;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigFiles;
import org.lockstep.server.config.MembersFile;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.serving.TestServer;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

class DoctorTest {
    @TempDir
    Path directory;
    private boolean healthy;
    private int port;

    @BeforeEach
    void choosePort() {
        port = FreePorts.next();
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress());
    }

    private String examine(String... lines) throws IOException {
        List<String> all = new ArrayList<>(List.of("dataDir=" + directory.resolve("data"), "clientPort=" + port,
                "clientPortAddress=127.0.0.1", "admin.enableServer=false"));
        all.addAll(List.of(lines));
        Path file = Files.write(directory.resolve("zoo.cfg"), all);
        return said(out -> healthy = Doctor.examine(out, file.toString()));
    }

    private static String said(Consumer<PrintStream> speaker) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        speaker.accept(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static void assertSays(String text, String line) {
        assertTrue(text.lines().anyMatch(each -> each.matches(line)), line + " is not in\n" + text);
    }

    @Tag("slow")
    @Test
    void anAttemptToRestoreASnapshotByCopyingItIsAnError() throws Exception {
        examine();
        Path data = directory.resolve("data");
        LockstepServer.start(ServerConfig.load(directory.resolve("zoo.cfg"))).close();
        Path exported = Exporter.write(data, data, data, Progress.silent()).file();
        examine();
        assertTrue(healthy);
        Path later = Files.createFile(data.resolve("version-2/snapshot.900000000"));
        assertSays(examine(), "FAIL +version-2 .* run lockstep restore .*");
        Files.delete(later);
        Files.move(exported, exported.resolveSibling("snapshot.1"));
        assertSays(examine(), "FAIL +version-2 .* run lockstep restore .*");
    }

    @Test
    void aServerThatWaitsToTakeOverIsRecognized() throws Exception {
        Path data = directory.resolve("data");
        start("source").close();
        Exporter.write(directory.resolve("source"), directory.resolve("source"), data, Progress.silent());
        Files.writeString(data.resolve("myid"), "1");
        String[] servers = {"server.1=127.0.0.1:" + FreePorts.next() + ":1", "server.2=127.0.0.1:" + FreePorts.next() + ":1"};
        assertSays(examine(servers), "ok +version-2 .* will take it over");
        assertTrue(healthy);

        ServerConfig config = ServerConfig.load(directory.resolve("zoo.cfg"));
        Thread server = new Thread(new FutureTask<>(() -> LockstepServer.start(config)));
        server.start();
        try {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (!RunningServer.isUsing(data)) {
                assertTrue(server.isAlive() && System.nanoTime() < deadline, "the server has not locked its directory");
                Thread.sleep(20);
            }
            String text = examine(servers);
            assertSays(text, "ok +ports +quorum port .* is in use by this server");
            assertSays(text, "FAIL +role .* has not taken over ZooKeeper's data yet.*");
        } finally {
            server.interrupt();
            server.join();
        }
    }

    @Test
    void aGoodMachineIsToldSoAndNothingIsLeftThere() throws IOException {
        String text = examine();
        assertTrue(healthy, text);
        assertSays(text, "(ok|warn) +disk +" + directory + "/data has \\d+ MiB free of \\d+.*");
        assertSays(text, "(ok|warn) +disk +fsync on " + directory + "/data takes [\\d.]+ ms, .*");
        assertSays(text, "ok +ports +clientPort " + port + " is free");
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of("zoo.cfg"), files.map(file -> file.getFileName().toString()).toList());
        }
    }

    @Test
    void aMissingVolumeIsNamed() throws IOException {
        DataDirectory.open(directory.resolve("data"), directory.resolve("elsewhere"), StorageOptions.DEFAULT).close();
        assertSays(examine("dataLogDir=" + directory.resolve("log")), "FAIL +disk +dataLogDir .* holds no log, .*");
        assertFalse(healthy);
    }

    @Test
    void allThatIsWrongWithAConfigurationIsNamed() throws IOException {
        String text = examine("reads=fast", "watchBytes=1");
        assertFalse(healthy);
        assertSays(text, "FAIL +configuration .*reads=fast.*");
        assertSays(text, "FAIL +configuration .*watchBytes=1.*");
        assertSays(text, "2 errors, 0 warnings\\.");
    }

    @Tag("slow")
    @Test
    void aTakenPortIsOneToMendUnlessTheServerHasIt() throws Exception {
        try (ServerSocket stranger = listen()) {
            port = stranger.getLocalPort();
            Thread hangUp = new Thread(() -> {
                try {
                    stranger.accept().close();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            hangUp.start();
            assertSays(examine(), "FAIL +ports +clientPort " + port + " is not available .*");
            assertFalse(healthy);
            hangUp.join();
        }
        try (LockstepServer server = start("data")) {
            assertSays(examine(), "ok +ports +clientPort " + server.clientPort() + " is in use by this server");
            assertTrue(healthy);
        }
    }

    @Test
    void aPortOfAnotherLockstepServerIsAnError() throws Exception {
        try (LockstepServer other = start("other")) {
            assertSays(examine(), "FAIL +ports +clientPort " + other.clientPort() + " is not available .*");
            assertFalse(healthy);
        }
    }

    @Test
    void aStaleLockFileDoesNotExcuseATakenPort() throws Exception {
        try (ServerSocket stranger = listen()) {
            // The lock file will name this process, which holds the port but has closed the directory.
            start("data").close();
            String[] admin = {"admin.enableServer=true", "admin.serverAddress=127.0.0.1", "admin.serverPort=" + stranger.getLocalPort()};
            assertSays(examine(admin), "FAIL +ports +admin.serverPort " + stranger.getLocalPort() + " is not available .*");
            assertFalse(healthy);
        }
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aServerWhoseMainThreadIsBlockedIsAnError() throws Exception {
        try (LockstepServer server = start("data")) {
            assertSays(server.onLoop(this::examine), "FAIL +role .* is running, but has not answered on port " + port + " .*");
            assertFalse(healthy);
        }
    }

    @Test
    void aPortThatWasEditedSinceTheStartIsOnlyAWarning() throws Exception {
        try (LockstepServer server = start("data")) {
            port = FreePorts.next();
            assertSays(examine(), "warn +role .* is running, but does not listen on port " + port + "\\..*");
            assertTrue(healthy, "the server on port " + server.clientPort() + " can be restarted");
        }
    }

    @Test
    void anAddressOfAnotherMachineIsNotBlamedOnAProcess() throws IOException {
        assertSays(examine("admin.enableServer=true", "admin.serverAddress=192.0.2.1"),
                "FAIL +ports +admin.serverPort: 192.0.2.1 is not an address of this machine; correct the address.*");
    }

    @Test
    void dataOfAnotherHistoryIsReportedInBothDirectories() throws IOException {
        try (DataDirectory data = DataDirectory.open(directory.resolve("data"), directory.resolve("log"), StorageOptions.DEFAULT)) {
            data.replaceHistory(StorageOptions.DEFAULT);
        }
        String text = examine("dataLogDir=" + directory.resolve("log"));
        assertSays(text, "warn +data .*/data/other-history-.* may have writes that the ensemble lacks.*");
        assertSays(text, "warn +data .*/log/other-history-.*");
        assertTrue(healthy, text);
    }

    private LockstepServer start(String dataDir) throws Exception {
        return LockstepServer.start(TestServer.config(directory.resolve(dataDir), "clientPort", Integer.toString(port)));
    }

    @Test
    void whoDoesNotAnswerIsNamed() throws IOException {
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("data/myid"), "1");
        int silent = FreePorts.next();
        try (ServerSocket second = listen()) {
            Thread.ofPlatform().daemon().start(() -> hangUpOnAll(second));
            String text = examine("server.1=127.0.0.1:" + FreePorts.next() + ":1", "server.2=127.0.0.1:" + second.getLocalPort() + ":1",
                    "server.3=127.0.0.1:" + silent + ":1");
            assertTrue(healthy, text);
            assertSays(text, "warn +other servers +server 2 at .* accepts connections, but the handshake failed: .*");
            assertSays(text, "warn +other servers +server 3 at 127.0.0.1:" + silent + " is not reachable .*");
        }
    }

    private static void hangUpOnAll(ServerSocket listener) {
        try {
            while (true) {
                listener.accept().close();
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Test
    void aCopiedDirectoryAndARememberedEnsembleAreReported() throws Exception {
        Path data = Files.createDirectories(directory.resolve("data"));
        String[] lines = {"standaloneEnabled=false", "server.1=127.0.0.1:" + FreePorts.next() + ":1"};
        examine(lines);
        MembersFile file = ConfigFiles.read(directory.resolve("zoo.cfg")).ensemble().membersFile();
        Files.writeString(file.path(), file.text(new MembersFile.Members(UUID.randomUUID(), List.of(1, 2, 3), List.of())));
        assertSays(examine(lines), "warn +membership .* is empty, so the server will wait for ensemble .*zoo.cfg.members");

        DataDirectory.open(data, StorageOptions.DEFAULT).close();
        new DirectoryOwner(data).setServerId(2);
        String text = examine(lines);
        assertFalse(healthy);
        assertSays(text, "FAIL +membership .* belongs to server 2, but this is server 1; .*");
        assertSays(text, "warn +membership +the configuration lists the voters \\[1], but the ensemble last had \\[1, 2, 3].*");
        assertSays(examine(), "warn +membership .* last ran as server 2 of an ensemble.*zkServer.sh recover");
    }

    @Test
    void limitsThatAreTooLowAreNamed() {
        assertSays(said(out -> MachineCheck.memory(3500, 4000, new Report(out))), "warn +memory .*");
        assertSays(said(out -> MachineCheck.memory(2000, 4000, new Report(out))), "ok +memory .*");
        assertSays(said(out -> MachineCheck.files(1024, new Report(out))), "warn +open files .*");
    }
}
