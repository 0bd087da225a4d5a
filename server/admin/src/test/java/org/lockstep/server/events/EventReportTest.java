package org.lockstep.server.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.RecentEvents.Event;

class EventReportTest {
    private static Map<String, Object> describe(EventTag tag, String text) {
        return EventReport.describe(new Event(1, 0, tag, false, text, 1), 1, 0);
    }

    @Test
    void settingsThatNameUsersOrZnodesShowNoValue() {
        Map<String, Object> user = describe(EventTag.SETTINGS, "superUser is now alice, was unset");
        assertEquals("See the log for a change of superUser, whose value is not public", user.get("text"));
        Map<String, Object> paths = describe(
                EventTag.SETTINGS.withKey("barrierPaths=/vault in view 3"),
                "barrierPaths=/vault is now in force, was ");
        assertFalse(paths.toString().contains("vault"), paths.toString());
    }

    @Test
    void anUnknownKeyIsNotShown() {
        String text = "zoo.cfg: line 3: unknown key hunter2 (kept as system property zookeeper.hunter2)";
        assertFalse(describe(EventTag.SETTINGS, text).toString().contains("hunter2"));
    }

    @Test
    void otherSettingsShowTheirValues() {
        String text = "maxClientCnxns is now 9, was 60";
        assertEquals(text, describe(EventTag.SETTINGS, text).get("text"));
    }
}
