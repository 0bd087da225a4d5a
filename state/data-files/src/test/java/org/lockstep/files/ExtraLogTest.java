package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log that is kept for other servers grows until it exceeds its share of what is still free. */
class ExtraLogTest {
    private static final long RESERVE_BYTES = 64 << 20;
    private static final long STEP_BYTES = 64 << 10;

    @ParameterizedTest
    @ValueSource(longs = {66, 72, 80, 96, 170, 1000})
    void itNeverMakesTheDiskLow(long freeMegabytes) {
        long keptBytes = 0;
        DiskSpace space = DiskSpace.UNLIMITED;
        while (keptBytes <= space.extraLogBytesMax()) {
            keptBytes += STEP_BYTES;
            long freeBytes = (freeMegabytes << 20) - keptBytes;
            space = space.next(freeBytes, freeBytes, RESERVE_BYTES, DiskSpace.Usage.NONE);
        }

        assertFalse(space.isLow());
        assertTrue(keptBytes >= ((freeMegabytes << 20) - RESERVE_BYTES) / 4, "only " + keptBytes + " bytes are kept");
    }
}
