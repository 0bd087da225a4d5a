package org.lockstep.bench.runner;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.StartScript;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Servers that their {@link StartScript} starts and stops, as on separate machines. One server is standalone. */
@NullMarked
public final class ScriptedEnsemble implements Closeable {
    private static final int PROBE_TIMEOUT_MILLIS = 1000;
    /** Rejecting a client costs a starting server CPU time, so the probes are far apart. */
    private static final int PROBE_PAUSE_MILLIS = 100;

    private final Contender contender;
    private final Jvm jvm;
    private final String name;
    private final IntFunction<List<String>> commandPrefix;
    private final StartScript script;
    private final List<Path> homes = new ArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    /** The servers are daemons, which would outlive an interrupted benchmark. */
    private final Thread stopAtExit = new Thread(this::stopUnchecked, "stop-servers");

    private volatile List<Process> scripts = List.of();

    /**
     * Starts nothing yet.
     *
     * @param name of the servers' directory, and of the logs that {@code --logs} keeps
     * @param commandPrefix for a server's index, a command that runs its start script
     */
    public ScriptedEnsemble(
            Contender contender, Jvm jvm, int servers, String name, IntFunction<List<String>> commandPrefix)
            throws IOException {
        this.contender = contender;
        this.jvm = jvm;
        this.name = name;
        this.commandPrefix = commandPrefix;
        Path directory = Files.createDirectory(contender.directory().resolve(name));
        script = StartScript.of(contender.side(), jvm, directory);
        List<String> common = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "clientPortAddress=" + ServerProcess.HOST));
        contender.side().settings(contender.policy()).forEach((key, value) -> common.add(key + "=" + value));
        jvm.settings().forEach((key, value) -> common.add(key + "=" + value));
        for (int id = 1; servers > 1 && id <= servers; id++) {
            common.add("server." + id + "=" + ServerProcess.HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        for (int id = 1; id <= servers; id++) {
            configure(directory.resolve("server" + id), id, common);
        }
        Runtime.getRuntime().addShutdownHook(stopAtExit);
    }

    private void configure(Path home, int id, List<String> common) throws IOException {
        Path data = Files.createDirectories(home.resolve("data"));
        int port = FreePorts.next();
        List<String> lines = new ArrayList<>(common);
        lines.addAll(List.of("dataDir=" + data, "clientPort=" + port));
        Files.writeString(data.resolve("myid"), id + "\n");
        Files.write(home.resolve("zoo.cfg"), lines);
        homes.add(home);
        addresses.add(new InetSocketAddress(ServerProcess.HOST, port));
    }

    /** Before the start: puts a server's data into {@code target}, which must not exist yet. */
    public void moveData(int index, Path target) throws IOException {
        Path data = dataDirectories().get(index);
        Files.move(data.resolve("myid"), Files.createDirectory(target).resolve("myid"));
        Files.delete(data);
        Files.createSymbolicLink(data, target);
    }

    /** Starts all servers at once. Returns the seconds until each has opened a session and answered a read. */
    public double start() throws IOException {
        long startNanos = System.nanoTime();
        launch(commandPrefix, "start");
        List<Background<Long>> probes = addresses.stream()
                .map(server -> new Background<>("start-probe", () -> awaitRead(server, startNanos)))
                .toList();
        awaitScripts("start");
        long nanos = 0;
        for (Background<Long> probe : probes) {
            nanos = Math.max(nanos, probe.join());
        }
        return nanos / 1e9;
    }

    private static long awaitRead(InetSocketAddress server, long startNanos) throws IOException {
        String failure = "the server at " + server + " does not serve; see --logs";
        return Sleep.retry(ServerProcess.PATIENCE, PROBE_PAUSE_MILLIS, failure, () -> {
            try (BenchClient client = new BenchClient(server, PROBE_TIMEOUT_MILLIS)) {
                client.getData("/");
                return System.nanoTime() - startNanos;
            }
        });
    }

    public List<InetSocketAddress> addresses() {
        return addresses;
    }

    public List<Path> dataDirectories() {
        return homes.stream().map(home -> home.resolve("data")).toList();
    }

    public List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>();
        for (Path home : homes) {
            String pid = Files.readString(home.resolve("data/zookeeper_server.pid"));
            pids.add(Long.valueOf(pid.strip()));
        }
        return pids;
    }

    /** Restarts Lockstep's servers, which take turns and hand their clients over. */
    public void restartKeepingClients() throws IOException {
        launch(commandPrefix, "restart", "--when-safe", "--keep-clients");
        awaitScripts("restart");
        for (Path home : homes) {
            List<String> lines = Files.readAllLines(home.resolve("script.log"));
            contender.log("%s: %s", home.getFileName(), lines.get(lines.size() - 1));
        }
    }

    /** Stops the server with this index, and waits for its exit. */
    public void stopServer(int index) throws IOException {
        await(launch(index, List.of(), "stop"), index, "stop");
    }

    /** Starts it again, and waits until it answers a read. */
    public void startServer(int index) throws IOException {
        await(launch(index, commandPrefix.apply(index), "start"), index, "start");
        awaitRead(addresses.get(index), System.nanoTime());
    }

    /** The mean of the servers' anonymous memory. */
    public double privateMebibytes() throws IOException {
        double mebibytes = 0;
        for (long pid : pids()) {
            mebibytes += ProcessFigures.privateMebibytes(pid);
        }
        return mebibytes / homes.size();
    }

    /** Runs the script for all servers at the same time. */
    private void launch(IntFunction<List<String>> prefix, String... arguments) throws IOException {
        List<Process> launched = new ArrayList<>();
        for (int index = 0; index < homes.size(); index++) {
            launched.add(launch(index, prefix.apply(index), arguments));
        }
        scripts = launched;
    }

    private Process launch(int index, List<String> prefix, String... arguments) throws IOException {
        Path home = homes.get(index);
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("bash", script.file().toString()));
        command.addAll(List.of(arguments));
        command.add(home.resolve("zoo.cfg").toString());
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("script.log").toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("ZOO") || key.equals("JVMFLAGS"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("CLASSPATH", script.classPath());
        environment.put("ZOO_LOG_DIR", home.resolve("logs").toString());
        environment.put("ZK_SERVER_HEAP", Integer.toString(jvm.heapMegabytes()));
        environment.put("SERVER_JVMFLAGS", String.join(" ", jvm.flags()));
        return builder.start();
    }

    private void awaitScripts(String command) throws IOException {
        List<Process> running = scripts;
        running.forEach(ScriptedEnsemble::awaitExit);
        for (int i = 0; i < running.size(); i++) {
            await(running.get(i), i, command);
        }
    }

    private void await(Process running, int index, String command) throws IOException {
        if (awaitExit(running) != 0) {
            throw new IOException("zkServer.sh " + command + " failed:\n"
                    + Files.readString(homes.get(index).resolve("script.log")));
        }
    }

    private static int awaitExit(Process process) {
        process.onExit()
                .completeOnTimeout(process, ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join()
                .destroy();
        return process.onExit().join().exitValue();
    }

    private synchronized void stop() throws IOException {
        scripts.forEach(Process::destroy);
        launch(index -> List.of(), "stop");
        awaitScripts("stop");
    }

    private void stopUnchecked() {
        try {
            stop();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the servers, and copies their logs if {@code --logs} is set. */
    @Override
    public void close() throws IOException {
        stop();
        Runtime.getRuntime().removeShutdownHook(stopAtExit);
        Path kept = contender.options().scenarios().logs();
        if (kept == null) {
            return;
        }
        for (Path home : homes) {
            try (Stream<Path> logs = Files.list(home.resolve("logs"))) {
                for (Path log : logs.toList()) {
                    String copy = name + "-" + home.getFileName() + "-" + log.getFileName();
                    Files.copy(log, kept.resolve(copy), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
