package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are not written in Java: kazoo (Debian's python3-kazoo), with TLS and without, and the C client (zookeeper-bin). */
@Tag("slow")
class OtherLanguagesTest {
    private static final Path C_CLIENT = Path.of("/usr/lib/zookeeper/bin/cli_mt");
    private static final int PATIENCE_SECONDS = 120;

    @TempDir
    static Path directory;

    private static TlsServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new TlsServer(directory, "pem", InProcessServer::embed);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void kazoo() throws Exception {
        assertTrue(kazoo(server.process.connectString()).endsWith("all well\n"));
    }

    @Test
    void kazooOverTls() throws Exception {
        X509Bundle key = server.keys.client("CN=kazoo");
        Path certificate = Files.writeString(directory.resolve("kazoo.crt"), key.getCertificatePEM());
        Path secret = Files.writeString(directory.resolve("kazoo.key"), key.getPrivateKeyPEM());
        assertTrue(kazoo("localhost:" + server.securePort, server.keys.trustFile("pem").toString(), certificate.toString(),
                secret.toString()).endsWith("all well\n"));
    }

    /** The client library in C, by its own shell. */
    @Test
    void theCClient() throws Exception {
        assertTrue(Files.isExecutable(C_CLIENT), "no " + C_CLIENT + ": apt-get install zookeeper-bin");
        assertTrue(inC("create /from-c").contains("[/from-c]: rc = 0"));
        assertTrue(inC("ls /").contains("from-c"));
        assertTrue(inC("delete /from-c").contains("rc = 0"));
        assertFalse(inC("ls /").contains("from-c"));
    }

    private static String inC(String command) throws Exception {
        return run(directory, C_CLIENT.toString(), "-h", server.process.connectString(), "-c", command);
    }

    private static String kazoo(String... arguments) throws Exception {
        return runKazoo(directory, "kazoo_client.py", arguments);
    }

    /** Runs a script from the test resources, and returns its output. */
    static String runKazoo(Path directory, String name, String... arguments) throws Exception {
        Optional<String> python = python();
        assertTrue(python.isPresent(), "no kazoo: apt-get install python3-kazoo");
        Path script = directory.resolve(name);
        try (OutputStream out = Files.newOutputStream(script)) {
            OtherLanguagesTest.class.getResourceAsStream("/" + name).transferTo(out);
        }
        List<String> command = new ArrayList<>(List.of(python.get(), script.toString()));
        command.addAll(List.of(arguments));
        return run(directory, command.toArray(String[]::new));
    }

    /** The Python that has kazoo: the system's own may not be the first on the path. */
    private static Optional<String> python() {
        return List.of("python3", "/usr/bin/python3").stream().filter(python -> {
            try {
                return new ProcessBuilder(python, "-c", "import kazoo").start().waitFor() == 0;
            } catch (IOException e) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }).findFirst();
    }

    private static String run(Path directory, String... command) throws Exception {
        Path output = Files.createTempFile(directory, "client", ".txt");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        boolean ended = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertTrue(ended && process.exitValue() == 0, said);
        return said;
    }
}
