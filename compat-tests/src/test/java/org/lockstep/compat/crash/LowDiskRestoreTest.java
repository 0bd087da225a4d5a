package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.wire.door.FreePorts;

/** Restores over HTTP into three servers, each with its data and temporary files on 100 MiB. Needs root. */
@Tag("slow")
@Tag("root")
@Tag("release")
class LowDiskRestoreTest {
    private final SmallDiskServers ensemble = new SmallDiskServers();
    private final HttpClient http = HttpClient.newHttpClient();
    private final int sourcePort = FreePorts.next();
    private final int[] adminPorts = {FreePorts.next(), FreePorts.next(), FreePorts.next()};

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    @Test
    void whatCannotFitIsRefusedWithoutHarmToOtherClients() throws Exception {
        takeSnapshots(12, 35, 100);
        ensemble.customize(options -> enableRestores(options, adminPorts[options.serverId() - 1]));
        ensemble.start(directory, 3, 100, SmallDiskServers.DEFAULT_RESERVE);
        for (int i = 0; i < adminPorts.length; i++) {
            AdminHttp.awaitListening(ensemble.servers.get(i), adminPorts[i]);
        }
        create(ensemble.client(), "/other", 0, CreateMode.PERSISTENT);

        BodyPublisher chunked = BodyPublishers.fromPublisher(upload(100));
        assertRefused(chunked, "temporary files.*java.io.tmpdir");
        assertRefused(upload(100), "temporary files need at least 96 MB.*java.io.tmpdir");
        assertRefused(upload(35), "restored znodes need.*this server");

        SmallDisk third = ensemble.disks.get(2);
        Path ballast = third.mount().resolve("ballast");
        SmallDisk.run("fallocate", "-l", Long.toString(third.freeBytes() - (32 << 20)), ballast.toString());
        Await.until("the third server's report", () -> reportedFreeBytes(2) <= 32 << 20);
        assertRefused(upload(12), "restored znodes need.*server 3");

        Files.delete(ballast);
        Await.until("the third server's report", () -> reportedFreeBytes(2) > 60 << 20);
        assertRestored(upload(12));
        assertEquals(1_000_000, ensemble.client().exists("/n11", false).getDataLength());
    }

    private static ServerOptions enableRestores(ServerOptions options, int adminPort) {
        return options.adminPort(adminPort)
                .set("DigestAuthenticationProvider.superDigest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
    }

    private void takeSnapshots(int... sizesMegabytes) throws Exception {
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("source")));
        try (LockstepProcess source = new LockstepProcess(enableRestores(options, sourcePort))) {
            source.start();
            AdminHttp.awaitListening(source, sourcePort);
            ZooKeeper client = new ZooKeeper(source.connectString(), 40_000, event -> {});
            try {
                int count = 0;
                for (int megabytes : sizesMegabytes) {
                    while (count < megabytes) {
                        create(client, "/n" + count++, 1_000_000, CreateMode.PERSISTENT);
                    }
                    HttpRequest request = request(sourcePort, "snapshot").build();
                    Await.until(
                            source,
                            () -> http.send(request, BodyHandlers.ofFile(snapshot(megabytes)))
                                            .statusCode()
                                    == 200);
                }
            } finally {
                client.close();
            }
        }
    }

    private static void create(ZooKeeper client, String path, int bytes, CreateMode mode) throws Exception {
        client.create(path, new byte[bytes], Ids.OPEN_ACL_UNSAFE, mode);
    }

    private Path snapshot(int megabytes) {
        return directory.resolve("snapshot" + megabytes);
    }

    private BodyPublisher upload(int megabytes) throws Exception {
        return BodyPublishers.ofFile(snapshot(megabytes));
    }

    private static HttpRequest.Builder request(int port, String command) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/commands/" + command))
                .header("Authorization", "digest super:secret");
    }

    private Future<HttpResponse<String>> restore(BodyPublisher snapshot) {
        return http.sendAsync(request(adminPorts[0], "restore").POST(snapshot).build(), BodyHandlers.ofString());
    }

    /** As the first server knows it. NaN without a report. */
    private double reportedFreeBytes(int index) throws Exception {
        String body = AdminHttp.get(adminPorts[0], "/commands/ensemble").body();
        return new ObjectMapper()
                .readTree(body)
                .at("/servers/" + index + "/figures/disk_free_bytes")
                .asDouble(Double.NaN);
    }

    private void assertRestored(BodyPublisher snapshot) throws Exception {
        HttpResponse<String> response = restore(snapshot).get();
        assertEquals(200, response.statusCode(), response.body());
    }

    private void assertRefused(BodyPublisher snapshot, String reason) throws Exception {
        Future<HttpResponse<String>> response = restore(snapshot);
        do {
            create(ensemble.client(), "/other/n", 100, CreateMode.PERSISTENT_SEQUENTIAL);
            assertTrue(ensemble.disks.get(0).freeBytes() > 5 << 20, "the restore has used the reserve");
            Thread.sleep(10);
        } while (!response.isDone());
        String body = response.get().body();
        assertEquals(507, response.get().statusCode(), body);
        assertTrue(body.matches("(?s).*nothing was changed.*" + reason + ".*"), body);
        assertEquals(Set.of("other", "zookeeper"), Set.copyOf(ensemble.client().getChildren("/", false)));
    }
}
