package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;

/** What a server tells of the checkpoints of its state. */
public final class Checkpoints {
    private static final int TIMEOUT_MILLIS = 30_000;

    private Checkpoints() {}

    /** Returns when the state on the medium has all that was applied before this call. */
    public static void awaitCurrent(ServerProcess server, Duration patience) throws Exception {
        for (int round = 0; round < 2; round++) { // the first may have been under way
            AtomicLong before = new AtomicLong(-1);
            Await.until("a checkpoint of " + server.logFile(), patience, () -> {
                try {
                    long count = countOf(server);
                    if (before.get() < 0) {
                        RawClient.withSession(server.port(), TIMEOUT_MILLIS).close(); // a new session gives it something to write
                        before.set(count);
                    }
                    return count != before.get();
                } catch (IOException notServing) {
                    assertTrue(server.isAlive(), server::logTail);
                    return false;
                }
            });
        }
    }

    /** How many have ended since its start. */
    private static long countOf(ServerProcess server) throws IOException {
        return FourLetterWord.ask(server.host(), server.port(), "mntr", TIMEOUT_MILLIS).lines()
                .filter(line -> line.startsWith("zk_cnt_state_checkpoint_us\t")).mapToLong(line -> Long.parseLong(line.split("\t")[1]))
                .findFirst().orElseThrow(() -> new IOException("the server does not serve"));
    }
}
