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
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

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

    @Test
    void aGoodMachineIsToldSoAndNothingIsLeftThere() throws IOException {
        String text = examine();
        assertTrue(healthy, text);
        assertSays(text, "(ok|warn) +disk +" + directory + "/data has \\d+ MiB left of \\d+.*");
        assertSays(text, "(ok|warn) +disk +a flush on " + directory + "/data takes [\\d.]+ ms, .*");
        assertSays(text, "ok +ports +clientPort " + port + " is free");
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of("zoo.cfg"), files.map(file -> file.getFileName().toString()).toList());
        }
    }

    @Test
    void allThatIsWrongWithAConfigurationIsNamed() throws IOException {
        String text = examine("reads=fast", "watchBytes=1");
        assertFalse(healthy);
        assertSays(text, "FAIL +configuration .*reads=fast.*");
        assertSays(text, "FAIL +configuration .*watchBytes=1.*");
        assertSays(text, "2 to mend before a server can run, 0 to look at\\.");
    }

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
            assertSays(examine(), "FAIL +ports +clientPort " + port + " cannot be had: .*");
            assertFalse(healthy);
            hangUp.join();
        }
        Properties settings = new Properties();
        settings.putAll(Map.of("dataDir", directory.resolve("data").toString(), "clientPort", Integer.toString(port),
                "clientPortAddress", "127.0.0.1"));
        try (LockstepServer server = LockstepServer.start(ServerConfig.of(settings))) {
            assertSays(examine(), "ok +ports +clientPort " + server.clientPort() + " is taken, and the server runs");
            assertTrue(healthy);
        }
    }

    @Test
    void whoDoesNotAnswerIsNamed() throws IOException {
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("data/myid"), "1");
        int silent = FreePorts.next();
        try (ServerSocket second = listen()) {
            String text = examine("server.1=127.0.0.1:" + FreePorts.next() + ":1", "server.2=127.0.0.1:" + second.getLocalPort() + ":1",
                    "server.3=127.0.0.1:" + silent + ":1");
            assertTrue(healthy, text);
            assertSays(text, "ok +other servers +server 2 at .* answers");
            assertSays(text, "warn +other servers +server 3 at 127.0.0.1:" + silent + " does not answer .*");
        }
    }

    @Test
    void limitsThatAreTooLowAreNamed() {
        assertSays(said(out -> MachineCheck.memory(3500, 4000, new Report(out))), "warn +memory .*");
        assertSays(said(out -> MachineCheck.memory(2000, 4000, new Report(out))), "ok +memory .*");
        assertSays(said(out -> MachineCheck.files(1024, new Report(out))), "warn +open files .*");
    }
}
