package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.store.common.StateSnapshot;

/** From state.mdb to tables, while checkpoints go on. */
class MigrationTest {
    @TempDir
    Path temp;

    @AutoClose
    private TinyStore tiny;

    private final ModelState model = new ModelState();
    private final Random random = new Random(1);

    @BeforeEach
    void fillAtLevel2() throws IOException {
        tiny = new TinyStore(temp, SharedSettings.LEVEL_REPLICATED);
        for (int i = 0; i < 30; i++) {
            tiny.store.write(model.change(random, 100, 10));
        }
        assertFalse(tiny.hasTables());
        tiny.directory.markFeatureLevel(SharedSettings.LEVEL_TABLES);
    }

    private void writeAndStep() {
        tiny.store.writeWithoutMerging(model.change(random, 10, 40));
        tiny.store.mergeStep();
        model.verify(tiny.store);
    }

    private void assertMigrated() throws IOException {
        assertFalse(Files.exists(tiny.directory.stateFile()));
        assertEquals(0, tiny.gauge("state.migration.pending"));
        tiny.reopen();
        model.verify(tiny.store);
        tiny.store.check();
        assertArrayEquals(model.mark(), tiny.store.mark());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void keepsTheCheckpointsThatAreWrittenMeanwhile() throws IOException {
        int steps = 0;
        for (; !tiny.hasTables() && steps < 1000; steps++) {
            writeAndStep();
        }
        assertTrue(steps > 10, steps + " steps");
        assertMigrated();
    }

    @Test
    void aBlankStateMigratesToo() throws IOException {
        try (TinyStore blank = new TinyStore(temp.resolve("blank"), SharedSettings.LEVEL_MIN)) {
            blank.directory.markFeatureLevel(SharedSettings.LEVEL_TABLES);
            blank.settle();
            assertTrue(blank.hasTables());
        }
    }

    @Test
    void startsAgainAfterARestart() throws IOException {
        for (int i = 0; i < 5; i++) {
            writeAndStep();
        }
        assertFalse(tiny.files().isEmpty());
        tiny.reopen();
        assertEquals(List.of(), tiny.files());
        tiny.settle();
        assertMigrated();
    }

    @Test
    void waitsForSpaceAndGivesUpItsFilesIfTheDiskFills() throws IOException {
        tiny.setFreeBytes(5 << 20);
        tiny.settle();
        assertEquals(1, tiny.gauge("state.migration.pending"));
        assertEquals(List.of(), tiny.files());

        tiny.setFreeBytes(Long.MAX_VALUE);
        for (int i = 0; i < 5; i++) {
            writeAndStep();
        }
        tiny.setFreeBytes(2 << 20);
        writeAndStep();
        assertEquals(List.of(), tiny.files());

        tiny.setFreeBytes(Long.MAX_VALUE);
        tiny.clock.addAndGet(TimeUnit.MINUTES.toNanos(2));
        tiny.settle();
        assertMigrated();
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aBackupInProgressKeepsTheOldFile() throws IOException {
        ModelState old = model.copy();
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            tiny.store.write(model.change(random, 100, 50));
            assertTrue(tiny.hasTables());
            assertTrue(Files.exists(tiny.directory.stateFile()));
            assertArrayEquals(old.mark(), snapshot.mark());
            assertTrue(snapshot.children("/a", null, 1000).size() > 1);
        }
        tiny.settle();
        assertMigrated();
    }
}
