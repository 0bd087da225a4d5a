package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Two hosts that each map their own name to 127.0.1.1, as Debian does. */
@Tag("slow")
@Tag("root")
@Tag("release")
class LoopbackListenerTest {
    private static final String DIAGNOSIS = "only on the loopback address 127.0.1.1";
    private static final String REMEDY =
            "Map zk0 to this host's network address in /etc/hosts, or set quorumListenOnAllIPs=true";

    @TempDir
    private Path directory;

    private final List<ServerOptions> options = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();
    private NetworkLab network;

    @AfterEach
    void close() {
        servers.forEach(ServerProcess::close);
        if (network != null) {
            network.close();
        }
    }

    @Test
    void theLogSrvrAndDoctorNameTheListenerAndARemedyThatWorks() throws Exception {
        assertEquals(Optional.empty(), NetworkLab.unavailableReason());
        network = new NetworkLab(2);
        launch(0);
        launch(1);
        ServerProcess first = servers.get(0);
        Await.logged(first, DIAGNOSIS);
        Await.logged(first, "ZooKeeper clients on");

        String doctor = new ScriptRunner(directory, "zkServer.sh")
                .commandPrefix(network.commandPrefix(0))
                .jvmFlags(hostsFlag(0))
                .run("doctor", directory.resolve("zk0/zoo.cfg").toString())
                .out()
                .lines()
                .filter(line -> line.matches("warn +other servers .*"))
                .toList()
                .toString();
        for (String text : List.of(first.log(), first.word("srvr"), doctor)) {
            assertTrue(text.contains(DIAGNOSIS) && text.contains(REMEDY), text);
        }

        first.kill();
        options.get(0).set("quorumListenOnAllIPs", "true");
        first.start();
        // The second server still listens on loopback, but can now dial the first.
        servers.get(1).awaitServing(ServerProcess.PATIENCE);
        assertFalse(servers.get(1).word("srvr").contains("loopback"));
    }

    private void launch(int host) throws Exception {
        int other = 1 - host;
        Files.write(
                directory.resolve("hosts" + host),
                List.of("127.0.1.1 zk" + host, network.peerAddress(other) + " zk" + other));
        options.add(new ServerOptions(Files.createDirectory(directory.resolve("zk" + host)))
                .serverId(host + 1)
                .host(network.clientAddress(host))
                .commandPrefix(network.commandPrefix(host))
                .jvmFlag(hostsFlag(host))
                .set("server.1", "zk0:2888:3888")
                .set("server.2", "zk1:2888:3888"));
        servers.add(new LockstepProcess(options.get(host)));
        servers.get(host).launch();
    }

    private String hostsFlag(int host) {
        return "-Djdk.net.hosts.file=" + directory.resolve("hosts" + host);
    }
}
