package org.lockstep.compat.admin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** ZooKeeper (0) and Lockstep (1), standalone, after a client has done the same to each. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BothServersFixture {
    final List<ServerProcess> servers = new ArrayList<>();
    final List<ZooKeeper> clients = new ArrayList<>();
    /** A free port for each server. */
    final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());

    final Cleanup cleanup = new Cleanup();

    abstract void configure(ServerOptions options, int freePort);

    @BeforeAll
    void startBoth(@TempDir Path directory) throws Exception {
        for (int port : ports) {
            ServerOptions options =
                    new ServerOptions(Files.createTempDirectory(directory, "server")).heapMegabytes(192);
            configure(options, port);
            ServerProcess server = servers.isEmpty() ? new ApacheProcess(options) : new LockstepProcess(options);
            servers.add(cleanup.closeLater(server).start());
            clients.add(cleanup.closeLater(FourLetterShapeTest.use(server)));
        }
    }

    @AfterAll
    void stopBoth() {
        cleanup.closeAll();
    }
}
