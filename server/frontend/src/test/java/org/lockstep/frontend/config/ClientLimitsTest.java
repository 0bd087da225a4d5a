package org.lockstep.frontend.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.lockstep.state.HeapShare;

class ClientLimitsTest {
    @Test
    void raisingEphemeralBytesDoesNotRaiseTheLimitOfOneSession() {
        HeapShare defaults = ClientLimits.DEFAULTS.keptPaths();
        assertEquals(defaults.ofOneBytesMax(), sessionLimit(defaults.ofAllBytesMax() + 1));
    }

    @Test
    void aSessionGetsThreeQuartersOfASmallerValue() {
        assertEquals(3 << 20, sessionLimit(4 << 20));
    }

    private static long sessionLimit(long ephemeralBytes) {
        return ClientLimits.of(64, 1000, 1 << 20, ephemeralBytes).keptPaths().ofOneBytesMax();
    }
}
