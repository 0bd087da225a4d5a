package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.wire.door.FreePorts;

/** bin/zkServer.sh: commands, messages and exit codes, with the classes that this test was built with. */
@Tag("slow")
@Tag("scripts")
class ZkServerScriptTest {
    @TempDir
    Path directory;
    private Path config;
    private Path pidFile;
    private ScriptRunner runner;

    @BeforeEach
    void configure() throws IOException {
        Path data = directory.resolve("data dir");
        pidFile = data.resolve("zookeeper_server.pid");
        config = configuration("dataDir=" + data, "clientPort=" + FreePorts.next(), "fsyncPolicy=no-sync",
                "admin.serverAddress=127.0.0.1", "admin.serverPort=0");
        runner = new ScriptRunner(directory, "zkServer.sh");
    }

    private Path configuration(String... lines) throws IOException {
        return Files.write(directory.resolve("zoo.cfg"), List.of(lines));
    }

    @AfterEach
    void stopWhatRuns() throws Exception {
        if (Files.exists(pidFile)) {
            script("stop");
        }
    }

    private Run script(String command) throws Exception {
        return runner.run(command, config.toString());
    }

    /** The status once the server serves: on a busy machine, {@code start} may return before that. */
    private Run awaitStatus() throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Run status = script("status");
        while (status.code() != 0 && System.nanoTime() < deadline) {
            Thread.sleep(50);
            status = script("status");
        }
        return status;
    }

    @Test
    void reloadChangesWhatIsLiveAndRefusesWhatIsWrong() throws Exception {
        assertEquals(1, script("reload").code(), "nothing runs yet");
        assertEquals(0, script("start").code());
        assertEquals(0, awaitStatus().code());
        String pid = Files.readString(pidFile);
        List<String> lines = Files.readAllLines(config);

        Files.write(config, List.of("maxClientCnxns=7", "tickTime=500"), StandardOpenOption.APPEND);
        Run changed = script("reload");
        assertEquals(0, changed.code(), changed.out() + changed.err());
        assertTrue(changed.out().contains("maxClientCnxns is now 7, was 60"), changed.out());
        assertTrue(changed.out().contains("tickTime stays 3000: 500 needs a restart"), changed.out());

        Files.write(config, List.of("maxClientCnxns=8", "reads=fast", "watchBytes=1"), StandardOpenOption.APPEND);
        Run refused = script("reload");
        assertEquals(1, refused.code(), refused.out() + refused.err());
        assertTrue(refused.out().contains("reads=fast") && refused.out().contains("watchBytes=1"), refused.out());

        Files.write(config, lines);
        assertTrue(script("reload").out().contains("maxClientCnxns is now 60, was 7"), "a refused file has changed something");
        assertEquals(pid, Files.readString(pidFile));
        assertEquals(0, script("status").code());
    }

    /** An upgrade may leave the first release's script in charge, in a unit file or a runbook. */
    @Tag("release")
    @Test
    void theScriptOfTheFirstReleaseStopsThisServer() throws Exception {
        Path oldBin = Files.createDirectories(directory.resolve("old/bin"));
        for (String name : List.of("zkServer.sh", "zkEnv.sh")) {
            Process git = new ProcessBuilder("git", "show", "be3bb47:bin/" + name).redirectOutput(oldBin.resolve(name).toFile()).start();
            assertEquals(0, git.waitFor(), "the git history lacks release be3bb47");
        }
        assertEquals(0, script("start").code());
        ProcessHandle server = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).orElseThrow();
        try {
            Run stop = new ScriptRunner(directory, oldBin.resolve("zkServer.sh").toString()).run("stop", config.toString());
            assertTrue(server.info().arguments().isEmpty(), "the server still runs: " + stop);
            assertEquals("Stopping zookeeper ... STOPPED\n", stop.out());
        } finally {
            server.destroyForcibly();
        }
    }

    /** SIGHUP would end a process that does not handle it, and nobody who sends it knows how far the start has come. */
    @Test
    void whoIsToldToReloadWhileItStartsDoesSoAfterwards() throws Exception {
        Path own = Files.createDirectory(directory.resolve("early"));
        try (ServerProcess server = new LockstepProcess(new ServerOptions(own).heedingHangup())) {
            server.launch();
            while (!Files.exists(server.logFile()) || Files.size(server.logFile()) == 0) {
                assertTrue(server.isAlive(), server::logTail);
                Thread.sleep(1);
            }
            for (int i = 0; i < 3; i++) {
                assertEquals(0, new ProcessBuilder("kill", "-HUP", String.valueOf(server.pid())).start().waitFor());
            }
            server.awaitServing(PATIENCE);
            Await.logged(server, "Configuration read again: nothing has changed");
        }
    }

    @Test
    void whoCannotHearSighupSaysSo() throws Exception {
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("deaf"))).commandPrefix(List.of("nohup"));
        try (ServerProcess server = new LockstepProcess(options).start()) {
            Await.logged(server, "SIGHUP is ignored");
        }
    }

    /** As systemd and containers do, which need no pid file and have the log themselves. */
    @Tag("release")
    @Test
    void otherCommandsKnowAServerThatStartHasNotStarted() throws Exception {
        ServerOptions options = new ServerOptions(Files.createDirectories(directory.resolve("other"))).heapMegabytes(128)
                .heedingHangup();
        Path cfg = directory.resolve("other/zoo.cfg");
        try (ServerProcess server = new LockstepProcess(options).start()) {
            Files.write(cfg, List.of("maxClientCnxns=7"), StandardOpenOption.APPEND);
            Run reload = runner.run("reload", cfg.toString());
            assertEquals(0, reload.code(), reload.toString());
            assertTrue(reload.out().startsWith("process " + server.pid() + " was told to read "), reload.toString());
            Await.logged(server, "maxClientCnxns is now 7");
            Run erase = new ScriptRunner(directory, "zkServer-initialize.sh").run("--force", "--configfile=" + cfg);
            assertEquals(1, erase.code(), erase.toString());
            assertTrue(erase.err().contains("as process " + server.pid() + "; stop it first."), erase.toString());
            assertTrue(Files.exists(server.dataDir().resolve("lockstep-3")), erase.toString());
        }
        assertEquals(1, runner.run("reload", cfg.toString()).code());
    }

    @Test
    void aServersLife() throws Exception {
        Run start = script("start");
        assertEquals(0, start.code(), start.out() + start.err());
        assertEquals("Starting zookeeper ... STARTED\n", start.out());
        assertTrue(start.err().contains("Using config: " + config + "\n"), start.err());
        String pid = Files.readString(pidFile).trim();

        Run again = script("start");
        assertEquals(1, again.code());
        assertEquals("Starting zookeeper ... already running as process " + pid + ".\n", again.out());

        Run status = awaitStatus();
        assertEquals(0, status.code(), status.out() + status.err());
        assertTrue(status.out().matches("(?s)Client port found: \\d+\\. Client address: localhost\\. Client SSL: false\\.\n"
                + "Mode: standalone\n"), status.out());
        assertTrue(status.err().contains("Fsync policy: no-sync (UNSAFE: "), status.err());

        Run stop = script("stop");
        assertEquals(0, stop.code());
        assertEquals("Stopping zookeeper ... STOPPED\n", stop.out());
        ProcessHandle.of(Long.parseLong(pid)).ifPresent(process -> process.onExit().join());

        Run stopAgain = script("stop");
        assertEquals(0, stopAgain.code());
        assertEquals("Stopping zookeeper ... no zookeeper to stop (could not find file " + pidFile + ")\n", stopAgain.out());

        Run gone = script("status");
        assertEquals(1, gone.code());
        assertTrue(gone.out().endsWith("Error contacting service. It is probably not running.\n"), gone.out());
        assertFalse(gone.err().contains("/dev/tcp"), gone.err());
    }

    /** Whoever has mistyped a name learns that, and not what the file lacks. */
    @Test
    void aFileThatIsNotThereIsNamed() throws Exception {
        String missing = directory.resolve("missing.cfg").toString();
        for (String command : List.of("start", "stop", "reload", "status")) {
            Run run = runner.run(command, missing);
            assertEquals(1, run.code(), run.toString());
            assertTrue(run.err().contains("Error: " + missing + " cannot be read; give the path of a zoo.cfg"), run.toString());
        }
    }

    @Tag("release")
    @Test
    void jmxPortOpensTheBeans() throws Exception {
        int port = FreePorts.next();
        Files.write(directory.resolve("zookeeper-env.sh"), List.of("JMXPORT=" + port));
        Run start = runner.run("--config", directory.toString(), "start", config.toString());
        assertEquals(0, start.code(), start.toString());
        try (Jmx jmx = new Jmx(port)) {
            Await.until("the server's bean", PATIENCE,
                    () -> jmx.all().containsKey("org.apache.ZooKeeperService:name0=StandaloneServer_portN"));
        }
    }

    @Test
    void theClientPortMayBeInTheOwnServerLine() throws Exception {
        int port = FreePorts.next();
        Path data = Files.createDirectories(pidFile.getParent());
        Files.writeString(data.resolve("myid"), "2");
        configuration("dataDir=" + data, "server.1=127.0.0.1:1:2;127.0.0.1:1", "server.2=127.0.0.2:1:2;127.0.0.1:" + port);
        assertEquals("Client port found: " + port + ". Client address: 127.0.0.1. Client SSL: false.\n"
                + "Error contacting service. It is probably not running.\n", script("status").out());
        Files.delete(data.resolve("myid"));
        configuration("dataDir=" + data, "server.2=127.0.0.1:1:2;" + port);
        Run status = script("status");
        assertTrue(status.out().startsWith("Client port found: " + port + ". Client address: localhost. "), status.out());
    }

    @Test
    void aBadConfigurationIsNamed() throws Exception {
        configuration("dataDir=" + pidFile.getParent(), "clientPort=2181", "fsyncPolicy=fast");
        String line = "lockstep: " + config + ": line 3: fsyncPolicy=fast is not a policy; choose durable, no-sync or write-barrier\n";
        Run foreground = script("start-foreground");
        assertEquals(2, foreground.code());
        assertTrue(foreground.err().endsWith(line), foreground.err());

        Run start = script("start");
        assertEquals(1, start.code());
        assertEquals("Starting zookeeper ... FAILED TO START\n", start.out());
        assertTrue(start.err().contains(line), start.err());
        assertFalse(Files.exists(pidFile));
    }

    @Tag("release")
    @Test
    void commandsForACopiedDirectoryLeaveTheOriginalRunning() throws Exception {
        assertEquals(0, script("start").code());
        assertEquals(0, awaitStatus().code());
        Path copy = Files.createDirectory(directory.resolve("copy"));
        for (String name : List.of("zookeeper_server.pid", "lockstep.lock")) {
            Files.copy(pidFile.resolveSibling(name), copy.resolve(name));
        }
        String copyConfig = Files.write(directory.resolve("copy.cfg"), List.of("dataDir=" + copy, "clientPort=" + FreePorts.next())).toString();

        assertEquals(1, runner.run("reload", copyConfig).code());
        Run stop = runner.run("stop", copyConfig);
        assertTrue(stop.out().contains("serves the original"), stop.toString());
        assertEquals(0, script("status").code());
    }

    @Test
    void aPidFileThatNamesAnotherProgramIsNotBelieved() throws Exception {
        Files.createDirectories(pidFile.getParent());
        Process other = new ProcessBuilder("sleep", "600").start();
        try {
            Files.write(pidFile, (other.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            Run stop = script("stop");
            assertEquals(0, stop.code());
            assertEquals("Stopping zookeeper ... STOPPED (process " + other.pid() + " is not a Lockstep server, and was left running)\n",
                    stop.out());
            assertTrue(other.isAlive());
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void printCmdIsALineForAShell() throws Exception {
        Run run = script("print-cmd");
        assertEquals(0, run.code(), run.err());
        assertEquals(1, run.out().lines().count());
        assertTrue(run.out().contains(" --add-opens java.base/java.nio=ALL-UNNAMED "), run.out());
        assertTrue(run.out().contains(" -Xmx128m "), run.out());
        assertTrue(run.out().contains(" org.apache.zookeeper.server.quorum.QuorumPeerMain " + config + " > "), run.out());
    }

    @Test
    void aDataDirectoryIsPreparedOnceUnlessForced() throws Exception {
        ScriptRunner initialize = new ScriptRunner(directory, "zkServer-initialize.sh");
        String file = "--configfile=" + config;
        Run first = initialize.run("--myid=3", file);
        assertEquals(0, first.code(), first.toString());
        assertEquals("3\n", Files.readString(pidFile.resolveSibling("myid")));
        assertTrue(Files.exists(pidFile.resolveSibling("initialize")));
        Path data = Files.createDirectory(pidFile.resolveSibling("lockstep-3"));
        Run again = initialize.run("--myid=4", file);
        assertEquals(1, again.code());
        assertTrue(again.err().contains("data already exists in " + data), again.toString());
        Path levelMark = Files.createFile(pidFile.resolveSibling("lockstep-10"));
        Path quarantined = Files.createDirectories(pidFile.resolveSibling("damaged-20260101-000000/lockstep-3"));
        assertEquals(0, initialize.run("--myid=1001", "--force", file).code());
        assertFalse(Files.exists(levelMark) || Files.exists(quarantined));
        try (DataDirectory reset = DataDirectory.openMember(data.getParent(), data.getParent(), StorageOptions.DEFAULT);
                Stream<Path> files = Files.walk(data.getParent())) {
            assertFalse(reset.isReplacement(), "it may found a new ensemble");
            assertTrue(files.anyMatch(kept -> kept.endsWith("damaged-20260101-000000/lockstep-3")));
        }
        assertEquals(0, initialize.run("--force", file).code());
        assertEquals("1001\n", Files.readString(pidFile.resolveSibling("myid")));
        assertFalse(Files.exists(data));
        Path zooKeepers = Files.createDirectory(pidFile.resolveSibling("version-2"));
        assertEquals(1, initialize.run("--myid=5", "--force", file).code());
        assertTrue(Files.exists(zooKeepers));
        Files.writeString(zooKeepers.resolve("snapshot.2"), "ZKSN\0\0\0\2LSst");
        Path foreign = Files.writeString(zooKeepers.resolve("snapshot.1"), "ZKSN\0\0\0\2....");
        assertEquals(1, initialize.run("--force", file).code());
        Files.delete(foreign);
        assertEquals(1, initialize.run("--myid=5", file).code());
        assertEquals(0, initialize.run("--force", file).code());
        assertFalse(Files.exists(zooKeepers), "or the server would start from its snapshot");
        assertTrue(initialize.run("--myid=99999999999999999999", file).err().contains("is not a server id"));
    }

    @Test
    void thereIsNothingToCleanUp() throws Exception {
        Run run = new ScriptRunner(directory, "zkCleanup.sh").run("-n", "3");
        assertEquals(0, run.code());
        assertTrue(run.out().startsWith("Nothing to clean up"), run.toString());
    }

    @Test
    void theToolForTransactionLogsPointsToTheHistory() throws Exception {
        Run run = new ScriptRunner(directory, "zkTxnLogToolkit.sh").run("file");
        assertEquals(1, run.code());
        assertTrue(run.err().contains("bin/lockstep history PATH"), run.toString());
    }

    @Test
    void theDoctorLooksWithTheFlagsOfTheServer() throws Exception {
        Run run = script("doctor");
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().contains("the heap is 12"), run.toString()); // -Xmx128m, less what the collector keeps
        assertTrue(run.out().contains("fsyncPolicy=no-sync: a power loss can lose"), run.toString());
    }

    /** The client port is this server's own; the admin port, which it could not open, is not. */
    @Tag("release")
    @Test
    void theDoctorTellsTheServersPortsFromThoseOfOthers() throws Exception {
        try (ServerSocket stranger = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            Files.write(config, List.of("admin.serverPort=" + stranger.getLocalPort()), StandardOpenOption.APPEND);
            assertEquals(0, script("start").code());
            assertEquals(0, awaitStatus().code());
            Run run = script("doctor");
            assertEquals(1, run.code(), run.toString());
            assertTrue(run.out().matches("(?s).*ok +ports +clientPort \\d+ is in use by this server.*"), run.toString());
            assertTrue(run.out().matches("(?s).*FAIL +ports +admin.serverPort \\d+ is not available.*"), run.toString());
        }
    }

    @Test
    void aTypoIsNamedWithASuggestion() throws Exception {
        assertEquals(new Run(1, "", "Error: unknown command dance. See zkServer.sh --help.\n"), script("dance"));
        assertEquals(new Run(1, "", "Error: unknown command strat. Did you mean start? See zkServer.sh --help.\n"), script("strat"));
        for (String[] typo : new String[][] {{"zkServer.sh", "--confg", "--config"}, {"zkEnsemble.sh", "stauts", "status"},
                {"zkServer-initialize.sh", "--myd=3", "--myid"}}) {
            Run run = new ScriptRunner(directory, typo[0]).run(typo[1]);
            assertEquals(1, run.code(), run.toString());
            assertTrue(run.err().contains("Did you mean " + typo[2] + "?"), run.toString());
        }
    }

    @Test
    void helpAndVersionGoToStandardOutput() throws Exception {
        for (String name : List.of("zkServer.sh", "zkEnsemble.sh", "zkServer-initialize.sh")) {
            ScriptRunner script = new ScriptRunner(directory, name);
            Run help = script.run("--help");
            assertEquals(0, help.code(), help.toString());
            assertTrue(help.out().startsWith("Usage: " + name) && help.err().isEmpty(), help.toString());
            Run version = script.run("--version");
            assertEquals(0, version.code(), version.toString());
            assertTrue(version.out().startsWith("Lockstep, version "), version.toString());
        }
        assertEquals(runner.run("--help"), runner.run("start", "--help"));
    }
}
