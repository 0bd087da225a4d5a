package org.lockstep.compat.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.extension.RegisterExtension;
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

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    /** The servers whose next start is a process, which can be killed or frozen. All other starts are embedded. */
    final Set<Integer> killable = new HashSet<>();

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
                failureSetting,
                "heartbeatMillis=125",
                "bootstrap.wait=0",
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
        ServerProcess server =
                cleanup.closeLater(program.apply(killable.remove(id) ? options : InProcessServer.embed(options)));
        servers.put(id, server);
        server.launch();
        return server;
    }

    void startThree(Integer... toBeKilled) throws IOException {
        killable.addAll(List.of(toBeKilled));
        for (int id = 1; id <= 3; id++) {
            start(id, 1, 2, 3);
        }
        for (int id = 1; id <= 3; id++) {
            servers.get(id).awaitServing(ServerProcess.PATIENCE);
        }
    }

    ZooKeeperAdmin connect(int id) throws Exception {
        String address = "127.0.0.1:" + ports.get(id);
        return cleanup.closeLater(
                JavaClients.connect(address, watcher -> new ZooKeeperAdmin(address, TIMEOUT_MILLIS, watcher)));
    }
}
