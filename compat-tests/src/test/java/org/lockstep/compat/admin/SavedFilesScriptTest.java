package org.lockstep.compat.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

/**
 * The scripts read files as the server does, in any locale. Only the shell touches non-ASCII paths here, because the
 * JVM of this test may have no UTF-8 locale.
 */
@Tag("slow")
@Tag("scripts")
class SavedFilesScriptTest {
    private static final int PORT = FreePorts.next();
    private static final String SERVERS = "server.1=127.0.0.1:1:2;2181\nserver.2=127.0.0.2:1:2;" + PORT + "\n";
    private static final String PRINT_VALUES = """
            . "$BIN/zkEnv.sh"
            cfg_directory dataDir zoo.cfg
            "$BIN/zkServer.sh" status ./zoo.cfg 2>/dev/null | grep -o 'Client port found: [0-9]*'
            """;

    @TempDir
    Path directory;

    static Stream<Arguments> theShellAndTheServerReadTheSame() {
        String clean = "dataDir=DIR/data\n" + SERVERS;
        return Stream.of(
                Arguments.of("UTF-8", "\uFEFF" + clean, "\uFEFF2"),
                Arguments.of("UTF-16LE", "\uFEFF" + clean, "\uFEFF2\r\n"),
                Arguments.of("UTF-8", clean.replace('\n', '\r'), "# id\n\"2\"\n"),
                Arguments.of("UTF-8", clean.replace("dataDir", "datadir").replace("server.2", "Server.2"), "02"),
                Arguments.of("UTF-8", clean.replace("\n", " # note\n"), "2 # note"),
                Arguments.of("UTF-8", "dataDir='DIR/data'\n" + SERVERS.replace(";" + PORT, "\\\n  ;" + PORT), "2"),
                Arguments.of(
                        "ISO-8859-1", "# café\r\ndataDir=/old\r\n dataDir : DIR/d\\u0061ta ; note\r\n" + SERVERS, "2"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource
    void theShellAndTheServerReadTheSame(String charset, String zooCfg, String myId) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.write(data.resolve("myid"), myId.getBytes(charset));
        Path file = Files.write(
                directory.resolve("zoo.cfg"),
                zooCfg.replace("DIR", directory.toString()).getBytes(charset));
        ServerConfig config = ServerConfig.load(file);
        assertEquals(List.of(data, PORT), List.of(config.dataDir(), config.clientPort()));
        assertEquals(new Run(0, data + "\nClient port found: " + PORT + "\n", ""), shell(PRINT_VALUES));
    }

    @Tag("release")
    @Test
    void findsDataUnderAMisreadAccent() throws Exception {
        Files.writeString(directory.resolve("utf8.cfg"), "dataDir=" + directory + "/josé\n");
        Files.writeString(directory.resolve("latin1.cfg"), "dataDir=" + directory + "/josé\n", ISO_8859_1);
        Files.writeString(directory.resolve("escape.cfg"), "dataDir=" + directory + "/jos\\u00e9\n");
        Run run = shell("""
                . "$BIN/zkEnv.sh"
                show() { for name; do basename "$(cfg_directory dataDir "$name.cfg")"; done; }
                show utf8 escape
                cfg_directory dataDir latin1.cfg
                mkdir -p jos\uFFFD/lockstep-3
                show utf8
                rm -r jos\uFFFD
                mkdir -p josÃ©/version-2
                show utf8
                mkdir -p josé/lockstep-3
                "$BIN/zkServer.sh" start "$PWD/utf8.cfg"
                """);
        assertEquals("josé\njosé\njos\uFFFD\njosÃ©\n", run.out(), run.toString());
        assertEquals(1, run.code());
        assertTrue(run.err().contains("latin1.cfg: line 1 is not UTF-8"), run.toString());
        assertTrue(run.err().contains("utf8.cfg: line 1: dataDir is ambiguous"), run.toString());
    }

    /** The second case has the default charset of {@code java -jar} without a locale. Logs must not depend on it. */
    @Tag("release")
    @ParameterizedTest(name = "{index}")
    @CsvSource({"données,''", "../data,-Dfile.encoding=US-ASCII"})
    void runsFromANonAsciiDirectoryWithoutALocale(String dataDir, String flags) throws Exception {
        int port = FreePorts.next();
        String zooCfg = "dataDir=\"" + dataDir + "\" # disk\r\nclientPort=" + port
                + "\r\nclientPortAddress=127.0.0.1\r\nadmin.enableServer=false\r\naudit.enable=true\r\n";
        Files.write(directory.resolve("zoo.cfg"), zooCfg.getBytes("UTF-16"));
        Run install = shell("mkdir josé && cp -r \"$BIN\" \"$BIN/../conf\" josé && cp zoo.cfg josé/conf");
        assertEquals(0, install.code(), install.toString());
        Run stop;
        try {
            Run start = shell("cd josé && SERVER_JVMFLAGS=" + flags + " bin/zkServer.sh start");
            assertEquals("Starting zookeeper ... STARTED\n", start.out(), start.toString());
            ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, (int) PATIENCE.toMillis(), event -> {});
            try {
                client.create("/größe", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } finally {
                client.close();
            }
            awaitSuccess("grep -q znode=/größe logs/zookeeper_audit.log && grep -q josé/conf logs/*.out");
            awaitSuccess("cd josé && test -f " + dataDir + "/zookeeper_server.pid && bin/zkServer.sh status");
        } finally {
            stop = shell("cd josé && bin/zkServer.sh stop");
        }
        assertEquals("Stopping zookeeper ... STOPPED\n", stop.out());
    }

    @Tag("release")
    @Test
    void theAdminServerShowsNoPasswordOfTheFile() throws Exception {
        int port = FreePorts.next();
        int adminPort = FreePorts.next();
        String zooCfg = """
                # The old password was hunter2
                ssl.keyStore.password=first\\
                    hunter2
                ssl.trustStore.password=
                hunter2
                tickTime=2500 # hunter2
                DigestAuthenticationProvider.superDigest=super:hunter2
                """ + "dataDir=" + directory.resolve("data") + "\nclientPort=" + port
                + "\nclientPortAddress=127.0.0.1\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=" + adminPort + "\n";
        Path file = Files.write(directory.resolve("utf16.cfg"), zooCfg.getBytes("UTF-16"));
        try (ServerProcess server =
                new LockstepProcess(new ServerOptions(directory).zooCfg(file).port(port))) {
            AdminHttp.awaitListening(server.start(), adminPort);
            String shown =
                    AdminHttp.get(adminPort, "/commands/initial_configuration").body();
            assertFalse(shown.contains("hunter2"), shown);
            assertTrue(shown.contains("tickTime=2500") && shown.contains("superDigest=(not shown)"), shown);
            String properties =
                    AdminHttp.get(adminPort, "/commands/system_properties").body();
            assertTrue(properties.contains("java.version") && !properties.contains("hunter2"), properties);
        }
    }

    private void awaitSuccess(String script) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (Run run = shell(script); run.code() != 0; run = shell(script)) {
            assertTrue(System.nanoTime() < deadline, script + ": " + run);
            Thread.sleep(50);
        }
    }

    /** Runs a script in the test's directory, without a locale. */
    private Run shell(String script) throws Exception {
        Path file = Files.writeString(
                directory.resolve("script.sh"), "unset LANG LC_ALL LC_CTYPE\ncd \"$1\"\n" + script + "\n");
        return new ScriptRunner(directory, file.toString())
                .environment("BIN", ScriptRunner.BIN.toString())
                .start("script", directory.toString())
                .await();
    }
}
