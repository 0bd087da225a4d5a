package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.metrics.Meters;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.FakeServer;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.server.admin.ServerFacts;

class HealthPagesTest {
    private long standsStillMillis;
    /** Null while it starts or closes. */
    private volatile FakeServer server;
    private volatile CompletableFuture<Void> loopRuns = CompletableFuture.completedFuture(null);
    private final HealthPages pages = new HealthPages(new Facts() {
        @Override
        public <T> T ask(Function<ServerFacts, T> question) {
            loopRuns.join();
            return server == null ? null : question.apply(server);
        }

        @Override
        public long standsStillMillis() {
            return standsStillMillis;
        }

        @Override
        public void onNote(BiConsumer<Integer, byte[]> listener) {
            // nobody tells anything
        }
    });

    private int status(String path) {
        return pages.answer(new Query("GET", path, Map.of(), null, null, null)).status();
    }

    private int balancerStatus() {
        return pages.answer(new Query("GET", "/health/ready", Map.of("balancer", "true"), null, null, null)).status();
    }

    @Test
    @Timeout(60) // the probes would take 500 s if each waited for itself
    void aSoleVotersLastResultCountsOnlyWhileItsLoopIsStalled() throws InterruptedException {
        server = new FakeServer();
        assertEquals(200, balancerStatus());
        loopRuns = new CompletableFuture<>();
        for (int probe = 0; probe < 1000 && !Thread.currentThread().isInterrupted(); probe++) {
            assertEquals(200, balancerStatus());
        }

        server = null;
        loopRuns.complete(null);
        while (balancerStatus() == 200) {
            Thread.sleep(10); // the stalled question is still in flight
        }
        assertEquals(503, balancerStatus());
    }

    @Test
    void aPendingServerListIsShownButDelaysNoStop() {
        server = new FakeServer();
        server.pendingList = "A list is not in force.";
        Answer answer = pages.answer(new Query("GET", "/health/stoppable", Map.of(), null, null, null));
        assertEquals(200, answer.status());
        assertTrue(new String(answer.body(), StandardCharsets.UTF_8).contains(server.pendingList));
    }

    @Test
    void aServerWithMissingFilesMustNotBeStopped() {
        server = new FakeServer();
        assertEquals(200, status("/health/stoppable"));
        Meters.gauge(server.metrics(), MissingFiles.GAUGE, () -> 1L);
        assertEquals(409, status("/health/stoppable"));
    }

    @Test
    void aServerThatStartsIsAliveAndNotReady() {
        assertEquals(200, status("/health/live"));
        assertEquals(503, status("/health/ready"));
        assertEquals(503, status("/health/stoppable"));
    }

    @Test
    void aServerThatIsAtOneTaskForMoreThanAMinuteIsToBeRestarted() {
        standsStillMillis = HealthPages.STANDS_STILL_MILLIS_MAX;
        assertEquals(200, status("/health/live"));
        standsStillMillis++;
        assertEquals(503, status("/health/live"));
    }
}
