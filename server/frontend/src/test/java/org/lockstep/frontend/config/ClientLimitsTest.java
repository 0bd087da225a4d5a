package org.lockstep.frontend.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ClientLimitsTest {
    @Test
    void aLargerEphemeralBytesNeverGivesASessionLess() {
        long usual = ClientLimits.DEFAULTS.keptPaths().ofAllBytesMax();
        long before = 0;
        for (long bytes : new long[] {usual / 8, usual - 1, usual, usual + 1, 2 * usual}) {
            assertTrue(sessionLimit(bytes) >= before, bytes + " bytes");
            before = sessionLimit(bytes);
        }
    }

    @Test
    void aSessionGetsThreeQuartersOfASmallerValue() {
        assertEquals(3 << 20, sessionLimit(4 << 20));
    }

    private static long sessionLimit(long ephemeralBytes) {
        return ClientLimits.of(64, 1000, 1 << 20, ephemeralBytes).keptPaths().ofOneBytesMax();
    }
}
