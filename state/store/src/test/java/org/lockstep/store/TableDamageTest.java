package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.store.StoreFixtures.node;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.store.StoreFixtures.MapCheckpoint;

/** Every byte of the tables, value files and manifest has a checksum. */
class TableDamageTest {
    @TempDir
    Path temp;

    @AutoClose
    private TinyStore tiny;

    private final ModelState model = new ModelState();
    private final Random random = new Random(1);
    private List<Path> files;

    @BeforeEach
    void fill() throws IOException {
        tiny = new TinyStore(temp);
        for (int i = 0; i < 8; i++) {
            tiny.store.write(model.change(random, 30, 10));
        }
        tiny.store.writeWithoutMerging(new MapCheckpoint("large").node("/x/large", node(1, new byte[70_000])));
        files = StateFiles.list(tiny.directory);
    }

    private static void flip(Path file, long offset, int bit) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(offset);
            int old = access.read();
            access.seek(offset);
            access.write(old ^ 1 << bit);
        }
    }

    private void assertOpeningFindsDamageIn(Path file) {
        DataDirectoryException e = assertThrows(DataDirectoryException.class, tiny::open);
        assertTrue(e.isDamage() && e.getMessage().startsWith(file.toString()), e.getMessage());
    }

    @Tag("slow")
    @Test
    void aStartFindsAFlippedBitAnywhere() throws IOException {
        tiny.close();
        for (Path file : files) {
            long size = Files.size(file);
            for (long offset = 0; offset < size; offset += size - offset < 100 ? 1 : 1 + random.nextLong(size / 50)) {
                int bit = random.nextInt(Byte.SIZE);
                flip(file, offset, bit);
                assertOpeningFindsDamageIn(file);
                flip(file, offset, bit);
            }
        }
        tiny.open();
        model.verify(tiny.store);
    }

    @Test
    void aStartFindsMissingAndTruncatedFilesAndDeletesNothing() throws IOException {
        tiny.close();
        for (Path file : files.subList(1, files.size())) {
            byte[] content = Files.readAllBytes(file);
            Files.delete(file);
            assertOpeningFindsDamageIn(file);
            Files.write(file, Arrays.copyOf(content, content.length - 1));
            assertOpeningFindsDamageIn(file);
            Files.write(file, content);
        }
        assertEquals(files, StateFiles.list(tiny.directory));
    }

    @Test
    void aTableThatIsTruncatedWhileOpenIsReportedAsDamage() throws Exception {
        for (Path file : tiny.files()) {
            Files.write(file, new byte[0]);
        }
        // The JVM can throw the InternalError of a failed read at any later point in that thread.
        AtomicBoolean answered = new AtomicBoolean();
        Thread reader = new Thread(() -> {
            try {
                model.verify(tiny.store);
                answered.set(true);
            } catch (AssertionError wrongAnswer) {
                answered.set(true);
            }
        });
        reader.setUncaughtExceptionHandler((thread, failure) -> {});
        reader.start();
        reader.join();
        assertFalse(answered.get());
        assertTrue(assertThrows(DataDirectoryException.class, tiny.store::check).isDamage());
        assertTrue(tiny.store.health().isDamaged());
    }

    @Test
    void anOlderManifestIsRefusedAndTheNewerTablesAreKept() throws IOException {
        byte[] old = Files.readAllBytes(tiny.directory.manifestFile());
        for (int i = 0; i < 10; i++) {
            tiny.store.write(model.change(random, 100, 10));
        }
        tiny.close();
        List<Path> newer = tiny.files();
        Files.write(tiny.directory.manifestFile(), old);
        assertTrue(assertThrows(DataDirectoryException.class, tiny::open).isDamage());
        assertEquals(newer, tiny.files());
    }

    @Test
    void damageToAnOpenStateNeverGivesAWrongAnswer() throws IOException {
        AtomicInteger reports = new AtomicInteger();
        tiny.store.onDamage(damage -> reports.incrementAndGet());
        int refused = 0;
        for (int round = 0; round < 100; round++) {
            Path file = files.get(random.nextInt(files.size()));
            long offset = random.nextLong(Files.size(file));
            flip(file, offset, round % Byte.SIZE);
            try {
                model.verify(tiny.store);
            } catch (DataDirectoryException e) {
                refused++;
            }
            reports.set(0);
            assertTrue(assertThrows(DataDirectoryException.class, tiny.store::check)
                    .isDamage());
            assertEquals(1, reports.get());
            flip(file, offset, round % Byte.SIZE);
        }
        assertTrue(refused > 0);
    }
}
