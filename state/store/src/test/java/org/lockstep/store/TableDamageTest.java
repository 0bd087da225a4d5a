package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.store.table.Parity;

/** Every byte of the tables, value files and manifest has a checksum, and one damaged block is repaired. */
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

    /** Flips a bit, or overwrites up to 4 KiB at any offset with zeros or garbage. */
    private void damage(Path file) throws IOException {
        long offset = random.nextLong(Files.size(file));
        if (random.nextBoolean()) {
            flip(file, offset, random.nextInt(Byte.SIZE));
            return;
        }
        offset -= random.nextBoolean() ? offset % 4096 : 0;
        byte[] block = new byte[(int) Math.min(4096, Files.size(file) - offset)];
        if (random.nextBoolean()) {
            random.nextBytes(block);
        }
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(offset);
            access.write(block);
        }
    }

    private void deleteParity() throws IOException {
        for (Path file : tiny.files()) {
            Files.delete(Parity.pathFor(file));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneDamagedBlockInAnyFileIsRepaired(boolean reopens) throws IOException {
        for (int round = 0; round < 6; round++) {
            for (Path file : files) {
                Path target = round == 0 && file != files.getFirst() ? Parity.pathFor(file) : file;
                byte[] sound = Files.readAllBytes(target);
                damage(target);
                if (reopens) {
                    tiny.reopen();
                }
                model.verify(tiny.store);
                assertEquals(70_000, tiny.store.find("/x/large").data.length);
                tiny.store.check();
                tiny.store.protect(() -> true);
                assertArrayEquals(sound, Files.readAllBytes(target), target.toString());
            }
        }
        assertFalse(tiny.store.health().isDamaged());
    }

    @Test
    void aScrubProtectsTheFilesOfAnOlderRelease() throws IOException {
        Path manifest = tiny.directory.manifestFile();
        byte[] both = Files.readAllBytes(manifest);
        Files.write(manifest, Arrays.copyOf(both, (both.length - 4096 - Integer.BYTES) / 2));
        deleteParity();
        tiny.reopen();
        tiny.store.protect(() -> true);
        for (Path file : files) {
            damage(file);
        }
        tiny.reopen();
        model.verify(tiny.store);
    }

    @Test
    void damageBeyondRepairIsReportedAndLeftAsItIs() throws IOException {
        tiny.close();
        Path values = files.stream()
                .filter(file -> file.toString().endsWith(".values"))
                .findFirst()
                .orElseThrow();
        flip(values, 10, 0);
        flip(values, 2 * 4096 + 20, 0);
        byte[] damaged = Files.readAllBytes(values);
        assertOpeningFindsDamageIn(values);
        assertArrayEquals(damaged, Files.readAllBytes(values));

        Path manifest = tiny.directory.manifestFile();
        flip(manifest, 20, 0);
        flip(manifest, Files.size(manifest) - 20, 0);
        assertOpeningFindsDamageIn(manifest);
    }

    @Test
    void parityIsDeletedWithItsFile() throws IOException {
        Files.createFile(tiny.directory.path().resolve("state.0.999.table.parity"));
        tiny.reopen();
        for (int i = 0; i < 10; i++) {
            tiny.store.write(model.change(random, 100, 10));
        }
        try (Stream<Path> all = Files.list(tiny.directory.path())) {
            assertEquals(
                    tiny.files().stream().map(Parity::pathFor).collect(Collectors.toSet()),
                    all.filter(file -> file.toString().endsWith(Parity.SUFFIX)).collect(Collectors.toSet()));
        }
    }

    @Tag("slow")
    @Test
    void aStartFindsAFlippedBitAnywhereInATableWithoutParity() throws IOException {
        tiny.close();
        deleteParity();
        for (Path file : tiny.files()) {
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
        deleteParity();
        int refused = 0;
        for (int round = 0; round < 100; round++) {
            Path file = files.get(1 + random.nextInt(files.size() - 1));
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
