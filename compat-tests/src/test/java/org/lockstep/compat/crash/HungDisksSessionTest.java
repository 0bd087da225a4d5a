package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Every disk hangs for longer than a session lasts, and a load balancer keeps the client out. Needs gcc. */
@Tag("slow")
class HungDisksSessionTest {
    private static final int SESSION_MILLIS = 5_000;
    private static final int HANG_MICROS = 1_000_000_000;

    @Tag("release")
    @Test
    void theSessionSurvivesAndTheChartsProbeStillPasses(@TempDir Path directory) throws Exception {
        Path hangs = directory.resolve("hangs");
        List<Integer> adminPorts = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
        try (EnsembleProcesses ensemble = new EnsembleProcesses(3, directory, options -> options.tickTimeMillis(500))) {
            String servers = start(ensemble, hangs, adminPorts);
            ZooKeeper before = JavaClients.connect(servers, SESSION_MILLIS);
            before.create("/instance", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

            Files.createFile(hangs);
            assertThrows(KeeperException.ConnectionLossException.class, () -> before.setData("/instance", null, -1));
            before.getTestable().injectSessionExpiration(); // it stops reconnecting, and tells no server
            awaitStatus(adminPorts, "/health/ready", 503);
            Thread.sleep(SESSION_MILLIS);
            awaitStatus(adminPorts, "/health/ready?balancer=true", 200);
            Files.delete(hangs);
            awaitStatus(adminPorts, "/health/ready", 200);
            Thread.sleep(500); // a balancer is slower than the expiry

            ZooKeeper after = JavaClients.connect(
                    servers,
                    watcher -> new ZooKeeper(
                            servers, SESSION_MILLIS, watcher, before.getSessionId(), before.getSessionPasswd()));
            try {
                assertEquals(
                        before.getSessionId(), after.exists("/instance", false).getEphemeralOwner());
            } finally {
                after.close();
            }
        }
    }

    /** With one client, it fsyncs on its main loop. */
    @Tag("release")
    @Test
    void aSingleServerPassesEveryProbeWhileItsLoopWaitsForTheDisk(@TempDir Path directory) throws Exception {
        Path hangs = directory.resolve("hangs");
        int adminPort = FreePorts.next();
        try (EnsembleProcesses one = EnsembleProcesses.standaloneOrEnsemble(
                EnsembleProcesses.Kind.LOCKSTEP, 1, directory, options -> options.tickTimeMillis(500))) {
            ZooKeeper client = JavaClients.connect(start(one, hangs, List.of(adminPort)), SESSION_MILLIS);
            client.create("/instance", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            for (int i = 0; i < 200; i++) { // until it counts as the only client
                client.exists("/instance", false);
            }
            awaitStatus(List.of(adminPort), "/health/ready?balancer=true", 200);

            Files.createFile(hangs);
            assertThrows(KeeperException.ConnectionLossException.class, () -> client.setData("/instance", null, -1));
            client.getTestable().injectSessionExpiration();
            // A plain probe waits 5 s for the loop.
            FutureTask<Integer> plain = new FutureTask<>(
                    () -> AdminHttp.get(adminPort, "/health/ready").statusCode());
            new Thread(plain).start();
            int answered = 0;
            Thread.sleep(500);
            do {
                assertEquals(
                        200,
                        AdminHttp.get(adminPort, "/health/ready?balancer=true").statusCode());
                answered++;
                Thread.sleep(100);
            } while (!plain.isDone());
            assertEquals(503, plain.get());
            assertTrue(answered > 1, "the balancer's probe waited for the plain one");
            for (int probe = 0; probe < 12; probe++) { // the balancer's own question times out meanwhile
                assertEquals(
                        200,
                        AdminHttp.get(adminPort, "/health/ready?balancer=true").statusCode());
                Thread.sleep(100);
            }
            Files.delete(hangs);
        }
    }

    private static String start(EnsembleProcesses ensemble, Path hangs, List<Integer> adminPorts) throws Exception {
        for (int i = 0; i < ensemble.size(); i++) {
            NativeShim.Options shim = new NativeShim.Options(
                    Files.createDirectories(ensemble.server(i).dataDir()));
            ensemble.options()
                    .get(i)
                    .heapMegabytes(128)
                    .withoutDemotions() // every server must hang as a member
                    .set("admin.enableServer", "true")
                    .set("admin.serverAddress", ServerProcess.HOST)
                    .set("admin.serverPort", adminPorts.get(i).toString())
                    .environment(shim.delayFlush(HANG_MICROS, hangs).environment());
        }
        String servers = ensemble.start().connectString();
        for (int i = 0; i < ensemble.size(); i++) {
            AdminHttp.awaitListening(ensemble.server(i), adminPorts.get(i));
        }
        return servers;
    }

    private static void awaitStatus(List<Integer> ports, String path, int status) throws Exception {
        for (int port : ports) {
            Await.until(
                    path + " gives " + status, () -> AdminHttp.get(port, path).statusCode() == status);
        }
    }
}
