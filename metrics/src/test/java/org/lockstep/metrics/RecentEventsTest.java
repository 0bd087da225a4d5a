package org.lockstep.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class RecentEventsTest {
    private long nowMillis;
    private final RecentEvents recent = new RecentEvents(() -> nowMillis++);

    @Test
    void aStormPushesOutOnlyItsOwnKind() {
        recent.onEvent(EventTag.VIEW, false, "the view");
        for (int i = 0; i < RecentEvents.EVENTS_PER_KIND + 3; i++) {
            recent.onEvent(EventTag.FSYNC, true, i + "x".repeat(10_000));
        }
        List<RecentEvents.Event> events = recent.all();
        assertEquals(1 + RecentEvents.EVENTS_PER_KIND, events.size());
        assertEquals("the view", events.get(0).text());
        assertEquals(
                RecentEvents.TEXT_CHARS_MAX + "...".length(),
                events.get(1).text().length());
        assertEquals(Map.of("fsync", events.get(1).timeMillis() - 1), recent.droppedUntil());
    }

    @Test
    void repeatsAreFoldedForAMinute() {
        for (String text : List.of("a", "a", "a", "b", "a")) {
            recent.onEvent(EventTag.PEER, true, text);
        }
        nowMillis += RecentEvents.FOLD_MILLIS;
        recent.onEvent(EventTag.PEER, true, "a");

        assertEquals(
                List.of("a3", "b1", "a1", "a1"),
                recent.all().stream().map(event -> event.text() + event.times()).toList());
    }

    @Test
    void anEventHasTheTextOfItsLogLineEvenIfTheLogIsOff() {
        Events.setListener(recent);
        try {
            Events.info(NOPLogger.NOP_LOGGER, EventTag.ROLE, "Server {} is {}", 3, "{} back");
        } finally {
            Events.setListener(null);
        }
        assertEquals("Server 3 is {} back", recent.all().get(0).text());
    }
}
