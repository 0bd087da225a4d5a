package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a server has said of itself may be seconds old: it must not tell anybody to restart what the others now need. */
class MembersTest {
    private static final Map<String, Object> TOLD = Map.of("restart", "yes", "connections", 3, "top", "much");
    private static final Map<String, Object> OWN = Map.of("restart", "no");

    private static Map<String, Object> server(boolean inView, String state) {
        return Map.of("id", 2, "in_view", inView, "state", state);
    }

    @Test
    void aMemberAnswersForAllMembers() {
        assertEquals(Map.of("restart", "no", "connections", 3), Members.shown(server(true, "follower"), TOLD, true, OWN));
        assertEquals(Map.of("restart", "no", "connections", 3), Members.shown(server(true, "suspected"), TOLD, true, OWN));
    }

    @Test
    void whoHasGoneTellsNothing() {
        assertNull(Members.shown(server(false, "missing"), TOLD, true, OWN));
        assertNull(Members.shown(server(false, "missing"), null, true, OWN));
    }

    @Test
    void othersSpeakForThemselves() {
        assertEquals(Map.of("restart", "yes", "connections", 3), Members.shown(server(false, "observer"), TOLD, true, OWN));
        assertEquals(Map.of("restart", "yes", "connections", 3), Members.shown(server(true, "leader"), TOLD, false, OWN));
        assertEquals(Map.of("connections", 3), Members.shown(server(false, "unknown"), TOLD, false, null));
    }
}
