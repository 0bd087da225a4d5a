package org.lockstep.store.legacy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.state.Node;
import org.lockstep.store.StoreFixtures;
import org.lockstep.store.TestDirectory;

class ReusableSpaceTest {
    private static final Node ONE_PAGE = StoreFixtures.node(1, new byte[3000]);
    private static final Node MANY_PAGES = StoreFixtures.node(1, new byte[60_000]);

    @TempDir
    Path scratch;

    @Test
    void freePagesStopCountingOnceTheyHaveProvedTooScattered() {
        TestDirectory directory = TestDirectory.open(scratch);
        try (LmdbState state = LmdbState.open(directory, StoreFixtures.SMALL)) {
            write(state, "/small", 2000, 1, ONE_PAGE);
            write(state, "/small", 2000, 2, null);
            write(state, "/next", 100, 1, ONE_PAGE); // grows the file, as the freed pages cannot be reused yet
            assertTrue(state.freeBytes() > 3 << 20, state.freeBytes() + " bytes");

            write(state, "/large", 20, 1, MANY_PAGES);
            assertTrue(state.freeBytes() < 1 << 20, state.freeBytes() + " bytes");

            write(state, "/small", 2000, 1, null);
            write(state, "/next", 100, 1, null);
            write(state, "/large", 20, 1, null);
            assertTrue(state.freeBytes() > 8 << 20, state.freeBytes() + " bytes");
        }
    }

    private static void write(LmdbState state, String prefix, int end, int step, Node node) {
        StoreFixtures.MapCheckpoint checkpoint = new StoreFixtures.MapCheckpoint("mark");
        for (int i = 0; i < end; i += step) {
            checkpoint.node(prefix + (10_000 + i), node);
        }
        state.write(checkpoint);
    }
}
