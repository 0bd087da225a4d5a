package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.HOST;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.restart.CuratorClients;
import org.lockstep.bench.restart.PlainClients;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.server.handover.Step;
import org.lockstep.wire.door.FreePorts;

/** {@code zkServer.sh restart --when-safe --keep-clients} on real servers. */
@Tag("slow")
@Tag("scripts")
class RestartScriptTest {
    private static final int TIMEOUT_MILLIS = (int) PATIENCE.toMillis();
    private static final int CLIENTS = 12;

    @TempDir
    Path directory;

    private final List<Server> servers = new ArrayList<>();

    private record Server(Path home, int port, ScriptRunner runner) {
        Running launch(String command, String... options) throws IOException {
            String[] arguments = Stream.concat(Stream.of(options), Stream.of(config().toString()))
                    .toArray(String[]::new);
            return runner.start(command, command, arguments);
        }

        Run run(int expectedCode, String command, String... options) throws Exception {
            Run run = launch(command, options).await();
            assertEquals(expectedCode, run.code(), run::toString);
            return run;
        }

        Path config() {
            return home.resolve("zoo.cfg");
        }

        String pid() throws IOException {
            return Files.readString(home.resolve("data/zookeeper_server.pid"));
        }

        boolean serves() {
            try {
                return FourLetterWord.ask(HOST, port, "srvr", TIMEOUT_MILLIS).contains("Mode: ");
            } catch (IOException notListening) {
                return false;
            }
        }
    }

    @AfterEach
    void stopServers() throws Exception {
        for (Running script : launchAll("stop")) {
            script.await();
        }
    }

    @Tag("release")
    @Test
    void threeServersRestartAtOnceAndNoClientNotices() throws Exception {
        start(3);
        List<String> oldPids = new ArrayList<>();
        for (Server server : servers) {
            oldPids.add(server.pid());
        }
        try (BenchClient client = new BenchClient(new InetSocketAddress(HOST, servers.get(0).port), TIMEOUT_MILLIS)) {
            client.putAll("/n", CLIENTS, new byte[0]);
        }
        String all = servers.stream().map(server -> HOST + ":" + server.port).collect(Collectors.joining(","));
        try (PlainClients plain = new PlainClients("/n");
                CuratorClients curator = new CuratorClients()) {
            plain.start(all, CLIENTS);
            curator.start(all);
            for (Running script : launchAll("restart", "--when-safe", "--keep-clients")) {
                Run run = script.await();
                assertTrue(run.code() == 0 && run.out().startsWith("Handing clients over ... STARTED"), run::toString);
            }
            plain.finish();
            curator.finish();
            assertTrue(plain.requests() > 0 && curator.locks() > 0);
            assertEquals(0, plain.lostConnections() + curator.lostConnections(), "lost connections");
            assertEquals(0, plain.failedRequests() + curator.failedLocks(), "failed requests");
            assertEquals(0, curator.leaderChanges(), "leader changes");
        }
        for (Server server : servers) {
            assertFalse(oldPids.contains(server.pid()));
        }

        // Server 1 cannot be spared while server 3 is down. A stopped server needs no turn.
        Server needed = servers.get(0);
        String pid = needed.pid();
        servers.get(2).run(0, "stop");
        try (Running waiting = needed.launch("restart", "--when-safe")) {
            Await.until("a reason is given", PATIENCE, () -> waiting.said().contains("Waiting: "));
            assertTrue(needed.runner
                    .start(
                            "second",
                            "restart",
                            "--keep-clients",
                            needed.config().toString())
                    .await()
                    .err()
                    .contains("another restart of this server is in progress"));
            waiting.process().destroy();
            waiting.await();
        }
        needed.run(75, "restart", "--when-safe", "--timeout", "1");
        assertEquals(pid, needed.pid());
        assertTrue(servers.get(2).run(0, "restart", "--when-safe").err().contains("started at once"));
    }

    @Tag("release")
    @Test
    void aHandoverWaitsIfTheEnsembleLosesAVoterDuringTheWarmUp() throws Exception {
        start(3);
        Server server = servers.get(1);
        String pid = server.pid();
        Path pause = pauseAt(server, Step.CHECKED);
        try (Running restart = server.launch("restart", "--when-safe", "--keep-clients")) {
            Await.until("a new process", PATIENCE, () -> isReached(pause));
            servers.get(2).run(0, "stop");
            Path answer = server.home.resolve("data/restart.answer");
            Await.until(
                    "the turn is taken back",
                    PATIENCE,
                    () -> Files.readString(answer).contains(" waiting "));
            Files.delete(pause);
            Await.until(
                    "the script gives a reason",
                    PATIENCE,
                    () -> restart.said().contains("POSTPONED") && restart.said().contains("Waiting: Writes would stop")
                            || !restart.process().isAlive());
            assertEquals(pid, server.pid(), restart::said);
            assertTrue(server.serves());

            servers.get(2).run(0, "start");
            Run run = restart.await();
            assertTrue(run.code() == 0 && run.out().contains("Handing clients over ... STARTED"), run::toString);
            assertNotEquals(pid, server.pid());
        }
    }

    @Tag("release")
    @Test
    void aNewProcessThatFreezesIsReplaced() throws Exception {
        start(1);
        Server server = servers.get(0);
        Path pause = pauseAt(server, Step.RELEASED);
        try (Running restart = server.launch("restart", "--keep-clients")) {
            Await.until("a new process", PATIENCE, () -> isReached(pause));
            String pid = Files.readString(server.home.resolve("data/zookeeper_server.pid.new"));
            ProcessHandle frozen = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            try {
                assertEquals(
                        0,
                        new ProcessBuilder("bash", "-c", "kill -STOP " + pid)
                                .start()
                                .waitFor());
                Run run = restart.await();
                assertTrue(run.code() == 0 && run.err().contains("stopped responding"), run::toString);
                assertFalse(isRunning(pid));
                Await.until("the server serves", PATIENCE, server::serves);
            } finally {
                frozen.destroyForcibly();
            }
        }
    }

    /** New processes of the server wait at the step until the returned file is deleted. */
    private static Path pauseAt(Server server, Step step) throws IOException {
        Path pauses = Files.createDirectory(server.home.resolve("pauses"));
        server.runner.jvmFlags("-Dlockstep.handover.pauses=" + pauses, "-Dlockstep.handover.skipWarmUp=true");
        return Files.createFile(pauses.resolve(step.name()));
    }

    private static boolean isReached(Path pause) {
        return Files.exists(Path.of(pause + ".reached"));
    }

    @Tag("release")
    @Test
    void aNewProcessThatFailsLeavesTheOldOneServing() throws Exception {
        start(1);
        Server server = servers.get(0);
        String pid = server.pid();
        List<String> sound = Files.readAllLines(server.config());

        Files.write(server.config(), List.of("reads=fast"), StandardOpenOption.APPEND);
        Run rejected = server.run(1, "restart", "--keep-clients", "--when-safe");
        assertTrue(rejected.err().contains("reads=fast"), rejected::toString);
        assertTrue(rejected.err().contains("standalone"), rejected::toString);

        Files.write(server.config(), sound);
        server.runner.environment("SERVER_JVMFLAGS", "-Xmx1k");
        Run died = server.run(1, "restart", "--keep-clients");
        assertTrue(died.err().contains("exited without giving a reason"), died::toString);
        assertEquals(pid, server.pid());
        assertTrue(server.serves());

        server.runner.environment("SERVER_JVMFLAGS", "");
        Path nextPid = Files.createDirectory(server.home.resolve("data/zookeeper_server.pid.new"));
        Run withoutPidFile = server.run(1, "restart", "--keep-clients");
        assertTrue(withoutPidFile.err().contains("cannot create"), withoutPidFile::toString);
        Files.delete(nextPid);

        // The script is killed. The new process takes over all the same, and the next command finds it.
        try (Running killed = server.launch("restart", "--keep-clients")) {
            Await.until(
                    "a new process",
                    PATIENCE,
                    () -> !killed.process().isAlive() || nextPid.toFile().length() > 0);
        }
        Await.until("the new process takes over", PATIENCE, () -> !isRunning(pid) && server.serves());
        server.run(1, "start");
        assertNotEquals(pid, server.pid());
        assertTrue(isRunning(server.pid()));
    }

    @Test
    void aRestartStopsNothingThatCannotStartAgain() throws Exception {
        start(1);
        Server server = servers.get(0);
        assertRefusesFlag(server, "-Djava.security.manager=allow", "Security Manager");
        assertRefusesSettings(server, "emulate353TTLNodes", "emulate353TTLNodes=true");
    }

    @Tag("release")
    @Test
    void everyKindOfFailedStartIsFoundBeforeTheStop() throws Exception {
        start(2);
        Server server = servers.get(0);
        assertRefusesFlag(server, "-Xms256m", "Initial heap size");
        assertRefusesFlag(server, "-javaagent:" + directory.resolve("gone.jar"), "gone.jar");
        assertRefusesFlag(server, "-Xlog:gc:file=" + directory.resolve("gone/gc.log"), "gone/gc.log");
        assertRefusesFlag(server, "-Dcom.sun.management.jmxremote.port=" + FreePorts.next(), "jmxremote.password");
        assertRefusesSettings(server, "featureLevel", "featureLevel=3");
        assertRefusesSettings(server, "not in dataLogDir", "dataLogDir=" + directory.resolve("unmounted"));
        assertRefusesSettings(server, "cannot listen", "clientPort=" + servers.get(1).port);
        assertRefusesSettings(
                server,
                "gone.pem",
                "secureClientPort=" + FreePorts.next(),
                "ssl.clientAuth=none",
                "ssl.keyStore.location=" + directory.resolve("gone.pem"));

        server.runner.environment("ZOO_LOG_DIR", server.config().resolve("logs").toString());
        assertRefuses(server, "set ZOO_LOG_DIR");
        server.runner.environment("ZOO_LOG_DIR", server.home.resolve("logs").toString());

        List<String> sound = Files.readAllLines(server.config());
        Files.write(
                server.config(),
                sound.stream().filter(line -> !line.startsWith("server.")).toList());
        assertRefuses(server, "Restore the server.N lines");
        Files.write(server.config(), sound);
        Files.writeString(server.home.resolve("data/myid"), "2\n");
        assertRefuses(server, "votes of server 1", "--when-safe");
    }

    @Tag("release")
    @Test
    void theCheckTakesNoPortOrLogFromTheRunningServer() throws Exception {
        start(1);
        Server server = servers.get(0);
        Path logs = Files.createDirectory(directory.resolve("gc"));
        Path flags = Files.writeString(
                directory.resolve("flags"),
                "# a debugger\n-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=" + HOST + ":"
                        + FreePorts.next());
        server.runner
                .environment("JMXPORT", Integer.toString(FreePorts.next()))
                .environment("JAVA_TOOL_OPTIONS", "-Dname='a b' -Xlog:gc:file=" + logs.resolve("gc.log"))
                .environment("SERVER_JVMFLAGS", "@" + flags + " -Xms128m -XX:+AlwaysPreTouch");
        server.run(0, "restart");
        String pid = server.pid();

        server.run(0, "check-restart");
        assertArrayEquals(new String[] {"gc.log"}, logs.toFile().list());
        server.run(0, "restart");
        assertNotEquals(pid, server.pid());
        assertTrue(server.serves());
    }

    private static void assertRefusesFlag(Server server, String flag, String reason) throws Exception {
        server.runner.environment("SERVER_JVMFLAGS", flag);
        assertRefuses(server, reason);
        server.runner.environment("SERVER_JVMFLAGS", "");
    }

    private static void assertRefusesSettings(Server server, String reason, String... lines) throws Exception {
        List<String> sound = Files.readAllLines(server.config());
        Files.write(server.config(), List.of(lines), StandardOpenOption.APPEND);
        assertRefuses(server, reason);
        Files.write(server.config(), sound);
    }

    private static void assertRefuses(Server server, String reason, String... options) throws Exception {
        String pid = server.pid();
        Run refused = server.run(1, "restart", options);
        assertTrue(refused.err().contains(reason), refused::toString);
        assertTrue(isRunning(pid) && server.serves(), refused::toString);
    }

    private static boolean isRunning(String pid) {
        // A zombie has no command.
        return ProcessHandle.of(Long.parseLong(pid))
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    private void start(int count) throws Exception {
        List<String> common = new ArrayList<>(List.of(
                "fsyncPolicy=no-sync",
                "failureTimeout=6000", // a stalled JVM must not cut its peer off while the third restarts
                "lagTimeout=off", // nobody may restart while a server lags
                "admin.enableServer=false",
                "clientPortAddress=" + HOST));
        for (int id = 1; count > 1 && id <= count; id++) {
            common.add("server." + id + "=" + HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        for (int id = 1; id <= count; id++) {
            Path home = directory.resolve("server" + id);
            Path data = Files.createDirectories(home.resolve("data"));
            Files.writeString(data.resolve("myid"), id + "\n");
            Server server = new Server(home, FreePorts.next(), new ScriptRunner(home, "zkServer.sh"));
            if (id > 1) { // three warm-ups in turn could outlast the scripts' time limit on a busy machine
                server.runner.jvmFlags("-Dlockstep.handover.skipWarmUp=true");
            }
            Files.write(server.config(), common);
            Files.write(
                    server.config(),
                    List.of("dataDir=" + data, "clientPort=" + server.port),
                    StandardOpenOption.APPEND);
            servers.add(server);
        }
        for (Running script : launchAll("start")) {
            Run run = script.await();
            assertEquals(0, run.code(), run::toString);
        }
        Await.until("the servers serve", PATIENCE, () -> servers.stream().allMatch(Server::serves));
    }

    private List<Running> launchAll(String command, String... options) throws IOException {
        List<Running> scripts = new ArrayList<>();
        for (Server server : servers) {
            scripts.add(server.launch(command, options));
        }
        return scripts;
    }
}
