package org.lockstep.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.upgrade.Conversion;
import org.lockstep.store.upgrade.OldState;

/**
 * Converts two files that the old engine of 0.9.0 has written at feature level 2. The state has large values, a long
 * name, and two delta tables with several runs and markers, of which the older is partly merged. The import is a
 * complete copy of it.
 */
class ConversionTest {
    private static final int CHILDREN = 1969;

    /** Of the map from each child's path to its data, as its writer had it. */
    private static final int CHILDREN_HASH = 2089714944;

    @TempDir
    Path temp;

    private TestDirectory directory;

    @BeforeEach
    void removeTheBlankState() throws IOException {
        Files.delete(TestDirectory.open(temp).manifestFile());
        directory = TestDirectory.open(temp);
    }

    private Path unpack(String name) throws IOException {
        Path file = directory.path().resolve(name);
        try (InputStream in = new GZIPInputStream(getClass().getResourceAsStream("/lmdb/" + name + ".gz"))) {
            return Files.write(file, in.readAllBytes());
        }
    }

    private void convert() {
        Conversion.run(directory, StateFiles.limits());
    }

    private StateStore open() {
        return StateStore.open(directory, new MetricRegistry());
    }

    private List<String> filesBesideTables() throws IOException {
        try (Stream<Path> files = Files.list(directory.path())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.matches(".*\\.(table|values|parity)"))
                    .sorted()
                    .toList();
        }
    }

    private void assertHasEveryZnode() {
        try (StateStore state = open()) {
            Map<String, String> children = new TreeMap<>();
            for (int i = 0; i < 20; i++) {
                String parent = "/parent-" + i;
                state.forEachChild(parent, name -> children.put(parent + "/" + name, ""));
            }
            children.replaceAll((path, none) -> new String(state.find(path).readData(), UTF_8));
            assertEquals(CHILDREN, children.size());
            assertEquals(CHILDREN_HASH, children.hashCode());
            assertEquals(1, new StateMachine(state, StateOptions.DEFAULTS).sessionCount());
            state.check();
        }
    }

    @Test
    void theTablesHaveTheNewestVersionOfEachZnodeAndTheStoredDigest() throws IOException {
        unpack("state.mdb");
        Files.createFile(directory.path().resolve("state.mdb-lock"));
        Files.createFile(directory.path().resolve("state.blank")); // as a crash of the first start left it
        convert();

        assertEquals(List.of("state.manifest"), filesBesideTables());
        assertEquals(FeatureLevelMark.TABLES, directory.markedLevel());
        assertHasEveryZnode();
        try (StateStore state = open()) {
            assertTrue(new StateMachine(state, StateOptions.DEFAULTS).isContentDigestKnown());
        }
    }

    @Test
    void aStateThatWasReceivedCanStillBeActivated() throws IOException {
        Files.createFile(directory.path().resolve("state.blank"));
        unpack("state.mdb.import");
        convert();

        assertEquals(List.of("state.manifest", "state.manifest.import"), filesBesideTables());
        try (StateStore blank = open()) {
            assertNull(blank.mark());
        }
        StateFiles.received(directory).activate();
        assertHasEveryZnode();
    }

    @Test
    void aDamagedReceivedStateIsDeleted() throws IOException {
        Files.createFile(directory.path().resolve("state.blank"));
        DamagedLengths.enlargeAround(unpack("state.mdb.import"), "import.whole".getBytes(UTF_8));
        convert();

        assertEquals(List.of("state.manifest"), filesBesideTables());
    }

    private void assertRefused(Path file, Kind kind, String cause) throws IOException {
        byte[] before = Files.readAllBytes(file);
        DataDirectoryException refusal = assertThrows(DataDirectoryException.class, this::convert);
        assertEquals(kind, refusal.kind(), refusal.getMessage());
        assertTrue(refusal.getMessage().matches(".*state\\.mdb.*" + cause + ".*"), refusal.getMessage());
        assertArrayEquals(before, Files.readAllBytes(file));
        assertFalse(Files.exists(directory.manifestFile()));
        assertEquals(List.of(), TableFiles.list(directory));
        assertEquals(0, directory.markedLevel(), "the old release must still start");
    }

    /** Every page and checksum stays valid. */
    private static void deleteLastEntry(Path file, String name) {
        try (LmdbEnv env = LmdbEnv.open(file, 64 << 20)) {
            Dbi<ByteBuffer> table = env.table(name);
            try (Txn<ByteBuffer> txn = env.write()) {
                try (Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                    assertTrue(cursor.last());
                    cursor.delete();
                }
                txn.commit();
            }
        }
    }

    @Test
    void aLostEntryIsDamageAndChangesNothing() throws IOException {
        for (var lost : Map.of("nodes", "digest", "deltas.0", "delta table", "large", "missing or corrupt")
                .entrySet()) {
            Path file = unpack("state.mdb");
            deleteLastEntry(file, lost.getKey());
            assertRefused(file, Kind.DAMAGED, lost.getValue());
        }
    }

    @Test
    void aTruncatedOrForeignFileIsRefused() throws IOException {
        Path file = unpack("state.mdb");
        DataDirectoryException foreign = assertThrows(DataDirectoryException.class, () -> OldState.open(file, "other"));
        assertEquals(Kind.FOREIGN_FILE, foreign.kind());

        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
        assertRefused(file, Kind.DAMAGED, "truncated");
        Files.writeString(file, "a shopping list ".repeat(1000), ISO_8859_1);
        assertRefused(file, Kind.FOREIGN_FILE, "not a file of this server");
    }

    /** Half of the flips hit the header of a page, which no checksum covers. */
    @Tag("slow")
    @Test
    void aFlippedBitIsDetectedOrHarmless() throws IOException {
        Path file = unpack("state.mdb");
        byte[] sound = Files.readAllBytes(file);
        int pageBytes = MetaPages.read(file).pageBytes;
        Random random = new Random(5);
        int detected = 0;
        for (int i = 0; i < 100; i++) {
            byte[] flipped = sound.clone();
            int page = random.nextInt(sound.length / pageBytes) * pageBytes;
            flipped[page + random.nextInt(i % 2 == 0 ? 64 : pageBytes)] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, flipped);
            try {
                convert();
            } catch (DataDirectoryException e) {
                assertTrue(e.isDamage(), e::getMessage);
                detected++;
                continue;
            }
            assertHasEveryZnode();
            Files.delete(directory.manifestFile());
        }
        assertTrue(detected > 25, detected + " flips were detected");
    }
}
