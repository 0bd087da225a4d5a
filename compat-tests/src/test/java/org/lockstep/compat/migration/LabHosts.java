package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.ZkCli;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Two sets of three hosts on one network. Each set has the servers 1 to 3, which list only each other. */
final class LabHosts implements AutoCloseable {
    static final String PORTS = ":2888:3888";

    final List<Host> production;
    final List<Host> staging;

    private final NetworkLab network = new NetworkLab(6);
    private final List<Host> all = new ArrayList<>();

    record Host(int id, String address, ServerOptions options, ServerProcess server, List<String> commandPrefix) {
        /** Runs a command in this host's network namespace, and returns its output. */
        String run(String command) throws IOException {
            return Command.output(Stream.concat(commandPrefix.stream(), Stream.of(command.split(" ")))
                    .toArray(String[]::new));
        }

        void list(int serverId, String host) {
            options.set("server." + serverId, host + PORTS);
        }

        /** SIGSTOP stands in for an atomic snapshot. */
        void copyDiskTo(Host target) throws IOException {
            if (server.isAlive()) {
                server.freeze();
            }
            Command.runSlow(
                    "cp",
                    "-aT",
                    server.dataDir().toString(),
                    target.server.dataDir().toString());
            if (server.isAlive()) {
                server.thaw();
            }
        }

        /** Any packet to a neighbour leaves an entry in the ARP table. */
        boolean hasContacted(Host other) throws IOException {
            return !run("ip neigh show nud all to " + other.address).isBlank();
        }
    }

    LabHosts(Path directory) throws IOException {
        for (int i = 0; i < 6; i++) {
            ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("host" + i)))
                    .serverId(i % 3 + 1)
                    .host(network.clientAddress(i))
                    .commandPrefix(network.commandPrefix(i))
                    .heapMegabytes(128)
                    .jvmFlag("-Dlockstep.bootId=" + UUID.randomUUID());
            all.add(new Host(
                    i % 3 + 1,
                    network.peerAddress(i),
                    options,
                    new LockstepProcess(options),
                    network.commandPrefix(i)));
        }
        production = all.subList(0, 3);
        staging = all.subList(3, 6);
        list(staging, staging);
    }

    /** Grows production from a standalone server, so that its data has the addresses of all three. */
    void startProduction() throws Exception {
        ServerProcess first = production.get(0).server().start();
        // Without any data, it would count as an empty server.
        assertEquals(0, ZkCli.once(first.connectString(), "set", "/", "grown").exitCode());
        first.stop();
        list(production, production);
        start(production);
        for (Host host : production) {
            Await.logged(host.server(), "is in force: [server.1");
        }
    }

    static void list(List<Host> configured, List<Host> listed) {
        configured.forEach(host -> listed.forEach(peer -> host.list(peer.id(), peer.address())));
    }

    /** Starts those that do not run, and waits for a view of all three. */
    static void start(List<Host> ensemble) throws Exception {
        for (Host host : ensemble) {
            if (!host.server().isAlive()) {
                host.server().launch();
            }
        }
        for (Host host : ensemble) {
            host.server().awaitServing(ServerProcess.PATIENCE);
            Await.view(host.server(), "1,2,3");
        }
    }

    @Override
    public void close() {
        all.forEach(host -> host.server().close());
        network.close();
    }
}
