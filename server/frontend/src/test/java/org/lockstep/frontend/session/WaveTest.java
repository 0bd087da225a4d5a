package org.lockstep.frontend.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;

class WaveTest {
    private static final EventTag TAG = EventTag.CLIENTS.withKey("of this test");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Wave wave = new Wave(TAG, "{} in {} ms");

    @BeforeEach
    void listen() {
        Events.setListener((tag, _, text) -> events.addAll(tag.equals(TAG) ? List.of(text) : List.of()));
    }

    @AfterEach
    void stopListening() {
        Events.setListener(null);
    }

    @Test
    void oneClientInALoopIsNoWave() {
        for (long now = 0; now < 20_000; now += 100) {
            wave.add(7, now);
        }
        wave.tick(60_000);

        assertEquals(List.of(), events);
    }

    @Test
    void clientsInALoopAreOneWaveAndALaterOutageIsAnother() {
        for (long now = 0; now < 20_000; now += 1_000) {
            disconnectSix(now);
        }
        disconnectSix(30_000);
        wave.tick(60_000);

        assertEquals(List.of("6 in 4000 ms", "6 in 1 ms"), events);
    }

    private void disconnectSix(long now) {
        for (long sessionId = 1; sessionId <= 6; sessionId++) {
            wave.add(sessionId, now);
        }
    }
}
