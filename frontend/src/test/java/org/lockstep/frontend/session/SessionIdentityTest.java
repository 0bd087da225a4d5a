package org.lockstep.frontend.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.config.SessionPasswords;

class SessionIdentityTest {
    @Test
    void theHighByteIsTheServersNumber() {
        SessionIds ids = new SessionIds(5, 1_700_000_000_000L);
        long first = ids.draw();
        assertEquals(5, first >>> 56);
        assertEquals(first + 1, ids.draw());
    }

    @Test
    void laterStartsDrawHigherIds() {
        assertTrue(new SessionIds(1, 1_700_000_000_001L).draw() > new SessionIds(1, 1_700_000_000_000L).draw() + 60_000);
    }

    @Test
    void theContainerMarkIsNeverDrawn() {
        assertNotEquals(Long.MIN_VALUE, new SessionIds(0x80, 0).draw());
    }

    @Test
    void aPasswordFitsItsSessionOnly() {
        for (SessionPasswords each : List.of(SessionPasswords.ZOOKEEPERS, SessionPasswords.of("a secret", true, true))) {
            assertEquals(16, each.of(77).length);
            assertTrue(each.matches(77, each.of(77)));
            assertFalse(each.matches(78, each.of(77)));
            assertFalse(each.matches(77, null));
            assertFalse(each.matches(77, new byte[0]));
        }
    }

    /** So servers can be told of it one after the other. */
    @Test
    void eachStepTakesWhatTheOneBeforeGives() {
        List<SessionPasswords> steps = List.of(SessionPasswords.ZOOKEEPERS, SessionPasswords.of("a secret", false, false),
                SessionPasswords.of("a secret", true, false), SessionPasswords.of("a secret", true, true));
        for (int i = 1; i < steps.size(); i++) {
            assertTrue(steps.get(i - 1).matches(77, steps.get(i).of(77)), "back " + i);
            assertTrue(steps.get(i).matches(77, steps.get(i - 1).of(77)), "on " + i);
        }
        assertFalse(steps.get(3).matches(77, SessionPasswords.ZOOKEEPERS.of(77)), "what everybody can compute");
        assertFalse(steps.get(3).matches(77, SessionPasswords.of("another", true, true).of(77)));
    }
}
