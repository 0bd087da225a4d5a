package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Each iteration of a busy event loop is long, so it must accept more than one connection. */
class AcceptBacklogTest {
    private static final int CLIENTS = 40;

    private final CompletableFuture<Integer> acceptingIterations = new CompletableFuture<>();

    @Test
    void waitingConnectionsAreAcceptedTogether() throws Exception {
        List<RawClient> clients = new ArrayList<>();
        try (FrontendRig rig = new FrontendRig(1)) {
            rig.on(() -> {
                while (clients.size() < CLIENTS) {
                    clients.add(rig.server(1).client());
                }
                countIterations(rig, 0, 0);
                return null;
            });
            int iterations = acceptingIterations.get(1, TimeUnit.MINUTES);
            assertTrue(iterations < CLIENTS / 4, iterations + " iterations");
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    private void countIterations(FrontendRig rig, int acceptedBefore, int countBefore) {
        int accepted = rig.server(1).frontend.connectionCount();
        int count = accepted > acceptedBefore ? countBefore + 1 : countBefore;
        if (accepted == CLIENTS) {
            acceptingIterations.complete(count);
        } else {
            rig.loop.schedule(() -> countIterations(rig, accepted, count), 0, TimeUnit.NANOSECONDS);
        }
    }
}
