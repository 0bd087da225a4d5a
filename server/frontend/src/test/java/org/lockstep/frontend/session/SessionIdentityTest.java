package org.lockstep.frontend.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.state.Owner;

class SessionIdentityTest {
    @Test
    void theHighByteIsTheServersNumber() {
        SessionIds ids = new SessionIds(5, 1_700_000_000_000L);
        long first = ids.draw();
        assertEquals(5, first >>> 56);
        assertEquals(first + 1, ids.draw());
    }

    @Test
    void serversThatShareTheirHighByteDrawFromDistantRanges() {
        long now = 1_700_000_000_000L;
        long[] firsts = IntStream.concat(IntStream.range(0, 5000), IntStream.of(65_537, 1 << 30, Integer.MAX_VALUE))
                .mapToLong(id -> new SessionIds(id, now).draw()).sorted().toArray();
        long idsOfAnHour = 3_600_000L << 16;
        for (int i = 1; i < firsts.length; i++) {
            assertTrue(firsts[i] - firsts[i - 1] > idsOfAnHour / 60, Long.toHexString(firsts[i]));
        }
        assertTrue(Math.abs(new SessionIds(257, now).draw() - new SessionIds(1, now).draw()) > 24 * 365 * idsOfAnHour);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 255, 256, 511, Integer.MAX_VALUE})
    void noIdLooksLikeAnotherKindOfOwner(int serverId) {
        for (long quarter = 0; quarter < 4; quarter++) {
            long id = new SessionIds(serverId, quarter << 38).draw();
            assertTrue(Owner.isSession(id) && id >>> 56 != 0xff, Long.toHexString(id));
        }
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
