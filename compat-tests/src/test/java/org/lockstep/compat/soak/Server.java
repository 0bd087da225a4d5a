package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.directory.DirectoryReplacement;

/** One server on a host of its own, run by {@code bin/zkServer.sh} from the packaged jars. */
final class Server implements AutoCloseable {
    static final String SUPER_USER = "super:secret";

    private static final int CLIENT_PORT = 2181;
    private static final int ADMIN_PORT = 8080;
    private static final int PROBE_TIMEOUT_MILLIS = 5000;

    private final NetworkLab network;
    private final int index;
    private final Path directory;
    private final Path config;
    private final Path pidFile;
    private final ScriptRunner script;
    private final Thread cleanup = new Thread(this::destroy, "server-cleanup");
    private int starts;

    Server(NetworkLab network, int index, Path parent) throws IOException {
        this.network = network;
        this.index = index;
        directory = Files.createDirectories(parent.resolve("server-" + id()));
        config = directory.resolve("zoo.cfg");
        pidFile = directory.resolve("pid");
        script = new ScriptRunner(directory, "zkServer.sh")
                .asShipped()
                .commandPrefix(network.commandPrefix(index))
                .environment("ZK_SERVER_HEAP", "256")
                .environment("ZOOPIDFILE", pidFile.toString());
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    int index() {
        return index;
    }

    int id() {
        return index + 1;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(host(), CLIENT_PORT);
    }

    String connectString() {
        return host() + ":" + CLIENT_PORT;
    }

    String adminAddress() {
        return host() + ":" + ADMIN_PORT;
    }

    private String host() {
        return network.clientAddress(index);
    }

    /** Its line in the server list. */
    String line(String role) {
        return "server." + id() + "=" + network.peerAddress(index) + ":2888:3888:" + role + ";" + connectString();
    }

    Path dataDir() {
        return directory.resolve("data");
    }

    /** The cache and the journal are small, so that they fill up early and do not look like leaks. */
    void install(List<Server> all) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "dataDir=" + dataDir(),
                "admin.serverAddress=" + host(),
                "admin.serverPort=" + ADMIN_PORT,
                "4lw.commands.whitelist=*",
                "reconfigEnabled=true",
                "DigestAuthenticationProvider.superDigest=" + DigestAuthenticationProvider.generateDigest(SUPER_USER),
                "cacheBytes=2m",
                "eventReplay=true",
                "eventJournalBytes=1m"));
        all.forEach(server -> lines.add(server.line("participant")));
        Files.write(config, lines);
        replaceDisk();
        run("prepare");
    }

    void replaceDisk() throws IOException {
        DirectoryReplacement.deleteTree(dataDir());
        Files.writeString(Files.createDirectories(dataDir()).resolve("myid"), id() + "\n");
    }

    void start() throws Exception {
        launch("start", config.toString());
    }

    /** Returns false if the script fell back to an ordinary restart, as it may on a busy machine. */
    boolean handOver() throws Exception {
        return launch("restart", "--when-safe", "--keep-clients", config.toString())
                .contains("kept=");
    }

    /** Each process gets its own log directory, because the script keeps only the last two logs. */
    private String launch(String command, String... arguments) throws Exception {
        script.environment("ZOO_LOG_DIR", directory.resolve("logs/" + ++starts).toString());
        return run(command, arguments);
    }

    private String run(String command, String... arguments) throws Exception {
        try (Running running = script.start(command, command, arguments)) {
            Run run = running.await();
            assertEquals(0, run.code(), () -> this + ", " + command + ": " + run);
            return run.out();
        }
    }

    long pid() throws IOException {
        return Long.parseLong(Files.readString(pidFile).strip());
    }

    /** A process that has ended keeps one thread until it is reaped. */
    boolean isAlive() throws IOException {
        String[] threads = new File("/proc/" + pid() + "/task").list();
        return threads != null && threads.length > 1;
    }

    void signal(String name) throws IOException {
        Command.run("sh", "-c", "kill -" + name + " " + pid());
    }

    void kill() throws Exception {
        signal("KILL");
        Await.until(this + " ends", () -> !isAlive());
    }

    /** The metrics of {@code mntr}; none unless the server serves. Fails if it has exited. */
    Map<String, String> metrics() throws IOException {
        assertTrue(isAlive(), this + " has exited by itself");
        try {
            return FourLetterWord.ask(host(), CLIENT_PORT, "mntr", PROBE_TIMEOUT_MILLIS)
                    .lines()
                    .map(line -> line.split("\t", 2))
                    .filter(pair -> pair.length == 2)
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, second) -> first));
        } catch (IOException silent) {
            return Map.of();
        }
    }

    /** The errors that any of its processes has logged. */
    List<String> errors() throws IOException {
        List<String> errors = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory.resolve("logs"))) {
            for (Path log : files.filter(Files::isRegularFile).toList()) {
                try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                    lines.filter(line -> line.contains(" ERROR ") || line.startsWith("Exception in thread"))
                            .forEach(line -> errors.add(log + ": " + line));
                }
            }
        }
        return errors;
    }

    /** The script detaches the server, so nothing else would end it. A handover has a second pid file. */
    private void destroy() {
        for (Path file : List.of(pidFile, directory.resolve("pid.new"))) {
            try {
                long pid = Long.parseLong(Files.readString(file).strip());
                if (Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(config.toString())) {
                    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
                }
            } catch (IOException | NumberFormatException notRunning) {
                // Nothing to end.
            }
        }
    }

    @Override
    public void close() {
        destroy();
        Runtime.getRuntime().removeShutdownHook(cleanup);
    }

    @Override
    public String toString() {
        return "server " + id();
    }
}
