package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Kills every server right after it has acknowledged a burst of writes that arrived at the same moment. {@code
 * -Dburst.kills=N} and {@code -Dburst.seed=N} choose other runs.
 */
@Tag("slow")
class BurstKillTest {
    private static final int KILLS = Integer.getInteger("burst.kills", 4);
    private static final int CLIENTS = 8;
    private static final int CHECKPOINT_MILLIS = 100;
    private static final int SESSION_MILLIS = 30_000;
    private static final int[] SIZES = {10, 4_000, 65_500, 260_000, 500_000, 900_000, 900_000, 1_000_000};

    @TempDir
    private Path temp;

    private final Random random = new Random(Long.getLong("burst.seed", 1));
    private final byte[][] acknowledged = new byte[CLIENTS][0];

    @Test
    void aStandaloneServerLosesNothing() throws Exception {
        ServerOptions options = configure(new ServerOptions(temp));
        try (ServerProcess server = new LockstepProcess(options)) {
            createZnodes(server.start());
            for (int kill = 0; kill < KILLS; kill++) {
                writeBursts(List.of(server), server::kill);
                if (kill == KILLS - 1) {
                    InProcessServer.embed(options);
                }
                verify(server.start(), kill);
            }
        }
    }

    @Test
    void threeServersLoseNothing() throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(3, temp, BurstKillTest::configure)) {
            List<ServerProcess> servers = ensemble.servers();
            createZnodes(ensemble.start().server(0));
            int kills = (KILLS + 1) / 2;
            for (int kill = 0; kill < kills; kill++) {
                writeBursts(servers, ensemble::killAll);
                if (kill == kills - 1) {
                    InProcessServer.embedAll(ensemble);
                }
                ensemble.start();
                for (ServerProcess server : servers) {
                    verify(server, kill);
                }
            }
        }
    }

    private static ServerOptions configure(ServerOptions options) {
        return options.patient().set("checkpointMillis", String.valueOf(CHECKPOINT_MILLIS));
    }

    private static void createZnodes(ServerProcess server) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            RawClient.create(server, "/" + i, new byte[0]);
        }
    }

    /** A server that has just started has no open segment, so its first burst takes another path than later ones. */
    private void writeBursts(List<ServerProcess> servers, Runnable kill) throws Exception {
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(RawClient.withSession(
                    servers.get(random.nextInt(servers.size())).port(), SESSION_MILLIS));
        }
        Thread.sleep(3 * CHECKPOINT_MILLIS); // an idle server empties its write-ahead files
        for (int bursts = random.nextInt(3) > 0 ? 1 : 2 + random.nextInt(12); bursts > 0; bursts--) {
            burst(servers, clients.subList(0, 3 + random.nextInt(CLIENTS - 2)));
        }
        kill.run();
        for (RawClient client : clients) {
            client.close();
        }
    }

    /** The last byte of each request arrives while the servers are paused, so they find all requests at once. */
    private void burst(List<ServerProcess> servers, List<RawClient> clients) throws Exception {
        List<byte[]> lastBytes = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            acknowledged[i] = new byte[SIZES[random.nextInt(SIZES.length)]];
            random.nextBytes(acknowledged[i]);
            byte[] request =
                    RawClient.request(1, ZooDefs.OpCode.setData, new SetDataRequest("/" + i, acknowledged[i], -1));
            clients.get(i).write(Arrays.copyOf(request, request.length - 1));
            lastBytes.add(new byte[] {request[request.length - 1]});
        }
        Thread.sleep(30); // lets the servers read the rest; the test is only weaker if they have not
        for (ServerProcess server : servers) {
            server.freeze();
        }
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).write(lastBytes.get(i));
        }
        for (ServerProcess server : servers) {
            server.thaw();
        }
        for (RawClient client : clients) {
            assertEquals(0, client.readReply().getErr());
        }
    }

    private void verify(ServerProcess server, int kill) throws IOException {
        try (RawClient client = RawClient.withSession(server.port(), SESSION_MILLIS)) {
            for (int i = 0; i < CLIENTS; i++) {
                client.send(1, ZooDefs.OpCode.getData, new GetDataRequest("/" + i, false));
                byte[] found = client.readReply(new GetDataResponse()).getData();
                assertArrayEquals(acknowledged[i], found, "/" + i + " after kill " + kill);
            }
        }
    }
}
