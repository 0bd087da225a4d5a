package org.lockstep.compat.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Servers for tests that change the membership. Any id may be started, and each zoo.cfg lists its own servers. */
abstract class ReconfigFixture {
    static final int TIMEOUT_MILLIS = 30_000;

    @TempDir
    Path directory;

    final Map<Integer, String> lines = new TreeMap<>();
    final Map<Integer, Integer> ports = new TreeMap<>();
    final Map<Integer, ServerProcess> servers = new TreeMap<>();
    /** More lines for the zoo.cfg of the servers that start from now on. */
    final List<String> settings = new ArrayList<>();

    Function<ServerOptions, ServerProcess> program = LockstepProcess::new;
    String home = "server";

    private final String failureSetting;

    /** @param failureSetting the line of zoo.cfg that keeps a busy machine from looking like a failed server */
    ReconfigFixture(String failureSetting) {
        this.failureSetting = failureSetting;
    }

    @AfterEach
    void stopServers() {
        servers.values().forEach(ServerProcess::close);
    }

    String line(int id) {
        return lines.computeIfAbsent(id, next -> {
            ports.put(next, FreePorts.next());
            String peerPorts = FreePorts.next() + ":" + FreePorts.next();
            return "server." + next + "=127.0.0.1:" + peerPorts + ":participant;127.0.0.1:" + ports.get(next);
        });
    }

    /** Launches a server whose zoo.cfg lists the given ids. Does not wait for it. */
    ServerProcess start(int id, int... listed) throws IOException {
        Path place = directory.resolve(home + "-" + id);
        Path data = Files.createDirectories(place.resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        List<String> config = new ArrayList<>(List.of(
                "tickTime=500",
                "maxSessionTimeout=30000",
                "initLimit=20",
                "syncLimit=6",
                "lagTimeout=off",
                failureSetting,
                "heartbeatMillis=125",
                "dataDir=" + data,
                "admin.enableServer=false",
                "4lw.commands.whitelist=*",
                "standaloneEnabled=false",
                "reconfigEnabled=true",
                "skipACL=yes"));
        config.addAll(settings);
        IntStream.of(listed).mapToObj(this::line).forEach(config::add);
        ServerOptions options = new ServerOptions(place)
                .zooCfg(Files.write(place.resolve("zoo.cfg"), config))
                .port(ports.get(id))
                .heapMegabytes(128)
                .jvmFlag("-XX:+UseSerialGC")
                .jvmFlag("-XX:TieredStopAtLevel=1");
        ServerProcess server = program.apply(options);
        servers.put(id, server);
        server.launch();
        return server;
    }

    /** A connected client, which the caller closes. */
    ZooKeeperAdmin admin(int id, int timeoutMillis) throws Exception {
        String address = "127.0.0.1:" + ports.get(id);
        return JavaClients.connect(address, watcher -> new ZooKeeperAdmin(address, timeoutMillis, watcher));
    }
}
