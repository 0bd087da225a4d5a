package org.lockstep.server.warmup;

import static org.lockstep.server.warmup.ScratchClients.create;
import static org.lockstep.server.warmup.ScratchClients.delete;
import static org.lockstep.server.warmup.ScratchClients.read;
import static org.lockstep.server.warmup.ScratchClients.setData;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.wire.OpCode;

/**
 * Loads a scratch ensemble, so that an AOT cache gets profiles of the methods that serve requests. A server that starts
 * from the cache compiles those methods early. The load mixes single requests and bursts, which take different paths.
 */
@NullMarked
public final class TrainingLoad {
    private static final int SERVERS = 3;
    private static final int SESSIONS_PER_SERVER = 2;
    private static final int ROUNDS_PER_BURST = 10;
    private static final int BURST_DEPTH = 8;
    private static final String PARENT = "/training";

    private TrainingLoad() {}

    public static void run(ScratchServer.Starter starter, Path directory, Duration duration)
            throws IOException, ConfigException, StartException {
        try (ScratchServers servers = new ScratchServers(starter, directory, SERVERS);
                ScratchClients clients = new ScratchClients()) {
            for (ScratchServer server : servers.start()) {
                clients.connect(server, SESSIONS_PER_SERVER);
            }
            clients.callFrom(0, create(PARENT, false));
            long startNanos = System.nanoTime();
            for (int round = 0; System.nanoTime() - startNanos < duration.toNanos(); round++) {
                runRound(clients, round);
            }
        }
    }

    private static void runRound(ScratchClients clients, int round) throws IOException {
        int client = round % clients.size();
        String path = PARENT + "/" + round;
        boolean temporary = round % 2 == 0;
        clients.callFrom(client, create(path, temporary));
        clients.callFrom(client, read(OpCode.EXISTS, path, temporary));
        clients.callFrom(client, read(OpCode.GET_CHILDREN2, path, temporary));
        for (int other = 0; other < clients.size(); other++) {
            clients.callFrom(other, setData(path));
            clients.callFrom(client, read(OpCode.GET_DATA, path, other == client));
        }
        if (round % ROUNDS_PER_BURST == 0) {
            sendBurst(clients, path);
        }
        if (temporary) {
            clients.callFrom(client, delete(path));
        }
    }

    private static void sendBurst(ScratchClients clients, String path) throws IOException {
        for (int i = 0; i < BURST_DEPTH; i++) {
            clients.send(i < BURST_DEPTH / 2 ? setData(path) : read(OpCode.GET_DATA, path, false));
        }
        for (int i = 0; i < BURST_DEPTH; i++) {
            clients.awaitReplies();
        }
    }
}
