package org.lockstep.server.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.lockstep.server.admin.Fields;

class MergedEventsTest {
    private static Map<String, Object> event(String id, String kind, int server, long time, long pauseMillis) {
        return Map.of("id", id, "kind", kind, "server", server, "time", time, "pause_ms", pauseMillis);
    }

    private static List<String> merge(Map<?, ?>... events) {
        List<Fields> reports = Stream.of(events)
                .map(event -> new Fields(Map.of("events", List.of(event))))
                .toList();
        return MergedEvents.of(reports).stream()
                .map(event -> event.text("id") + "@" + event.text("server"))
                .toList();
    }

    @Test
    void aViewComesFromTheServerThatSawItsPause() {
        assertEquals(
                List.of("a@3", "view 7@2", "b@1"),
                merge(
                        event("b", "role", 1, 30, 0),
                        event("view 7", "view", 3, 10, 0),
                        event("view 7", "view", 2, 20, 900),
                        event("a", "role", 3, 15, 0)));
    }

    @Test
    void aPauseThatEachMemberHasMeasuredComesOnce() {
        assertEquals(
                List.of("a@1", "c@2"),
                merge(
                        event("a", "pause", 1, 3_000, 3_000),
                        event("b", "pause", 2, 3_050, 2_900),
                        event("c", "pause", 2, 6_000, 2_900),
                        event("d", "pause", 1, 6_010, 3_000)));
    }
}
