package org.lockstep.bench.restart;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Lockstep servers that bin/zkServer.sh starts and restarts, as on three machines. */
@NullMarked
final class ScriptedEnsemble implements Restartable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int POLL_MILLIS = 100;

    private final Contender contender;
    private final Jvm jvm;
    private final Path script;
    private final List<Path> homes = new ArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();

    /** Starts nothing yet. */
    ScriptedEnsemble(Contender contender) throws IOException {
        int servers = contender.options().servers();
        this.contender = contender;
        jvm = contender.jvm();
        String jar = System.getProperty("zkbench.serverJar");
        if (jar == null) {
            throw new IOException("this benchmark needs the scripts of a source checkout; run it with bin/zkBench.sh");
        }
        script = Path.of(jar).resolveSibling("../../../bin/zkServer.sh").normalize();
        List<String> common = new ArrayList<>(List.of(
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "clientPortAddress=" + ServerProcess.HOST,
                "fsyncPolicy=" + contender.policy()));
        jvm.settings().forEach((key, value) -> common.add(key + "=" + value));
        for (int id = 1; id <= servers; id++) {
            common.add("server." + id + "=" + ServerProcess.HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        for (int id = 1; id <= servers; id++) {
            configure(id, common);
        }
    }

    private void configure(int id, List<String> common) throws IOException {
        Path home = contender.directory().resolve("server" + id).toAbsolutePath();
        Path data = Files.createDirectories(home.resolve("data"));
        int port = FreePorts.next();
        List<String> lines = new ArrayList<>(common);
        lines.addAll(List.of("dataDir=" + data, "clientPort=" + port));
        Files.writeString(data.resolve("myid"), id + "\n");
        Files.write(home.resolve("zoo.cfg"), lines);
        homes.add(home);
        addresses.add(new InetSocketAddress(ServerProcess.HOST, port));
    }

    void start() throws IOException {
        runAt(homes.subList(0, 1), "prepare");
        runAt(homes, "start");
        for (InetSocketAddress server : addresses) {
            if (!Sleep.until(ServerProcess.PATIENCE, POLL_MILLIS, () -> isServing(server))) {
                throw new IOException("the server at " + server + " does not serve");
            }
        }
    }

    private static boolean isServing(InetSocketAddress server) throws IOException {
        return FourLetterWord.ask(server.getHostString(), server.getPort(), "srvr", TIMEOUT_MILLIS)
                .contains("Mode: ");
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return addresses;
    }

    @Override
    public void restartAll() throws IOException {
        runAt(homes, "restart", "--when-safe", "--keep-clients");
        for (Path home : homes) {
            List<String> lines = Files.readAllLines(home.resolve("script.log"));
            contender.log("%s: %s", home.getFileName(), lines.get(lines.size() - 1));
        }
    }

    /** Runs the script for these servers at the same time. */
    private void runAt(List<Path> servers, String... arguments) throws IOException {
        List<Process> scripts = new ArrayList<>();
        for (Path home : servers) {
            List<String> command = new ArrayList<>(List.of(script.toString()));
            command.addAll(List.of(arguments));
            command.add(home.resolve("zoo.cfg").toString());
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(home.resolve("script.log").toFile());
            Map<String, String> environment = builder.environment();
            environment.keySet().removeIf(key -> key.startsWith("ZOO") || key.equals("JVMFLAGS"));
            environment.put("JAVA_HOME", System.getProperty("java.home"));
            environment.put("ZOO_LOG_DIR", home.resolve("logs").toString());
            environment.put("ZK_SERVER_HEAP", Integer.toString(jvm.heapMegabytes()));
            environment.put("SERVER_JVMFLAGS", String.join(" ", jvm.flags()));
            scripts.add(builder.start());
        }
        scripts.forEach(process -> process.onExit()
                .completeOnTimeout(process, ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join()
                .destroy());
        for (int i = 0; i < servers.size(); i++) {
            if (scripts.get(i).onExit().join().exitValue() != 0) {
                throw new IOException("zkServer.sh " + arguments[0] + " failed:\n"
                        + Files.readString(servers.get(i).resolve("script.log")));
            }
        }
    }

    @Override
    public void close() throws IOException {
        runAt(homes, "stop");
        Path kept = contender.options().scenarios().logs();
        if (kept == null) {
            return;
        }
        for (Path home : homes) {
            try (Stream<Path> logs = Files.list(home.resolve("logs"))) {
                for (Path log : logs.toList()) {
                    String name = "keep-clients-" + home.getFileName() + "-" + log.getFileName();
                    Files.copy(log, kept.resolve(name), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
