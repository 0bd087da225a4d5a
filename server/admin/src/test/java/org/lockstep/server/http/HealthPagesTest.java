package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

class HealthPagesTest {
    private long standsStillMillis;
    private final HealthPages pages = new HealthPages(new Facts() {
        @Override
        public <T> T ask(Function<ServerFacts, T> question) {
            return null; // it starts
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
