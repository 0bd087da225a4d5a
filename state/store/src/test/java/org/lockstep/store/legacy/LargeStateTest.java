package org.lockstep.store.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.lockstep.store.StoreFixtures.SMALL;
import static org.lockstep.store.StoreFixtures.node;
import static org.lockstep.store.StoreFixtures.utf8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.store.TestDirectory;
import org.lockstep.store.common.NodeKeys;

/** A state that is too large to be checked when it is opened: no flipped key hides a node, and the check finds what there is. */
@Tag("slow")
class LargeStateTest {
    private static final int LARGE_NODES = 33;
    private static final String STEM = "child-";
    private static final List<String> NAMES = IntStream.range(1000, 1600).mapToObj(i -> STEM + i).toList();
    private static final int FLIPS = 300;
    private static final int PAGE_BYTES = 4096;

    @TempDir
    Path dataDir;
    private TestDirectory directory;
    private String content;

    @BeforeEach
    void fill() throws IOException {
        directory = TestDirectory.open(dataDir);
        MapCheckpoint checkpoint = new MapCheckpoint("m");
        for (int i = 0; i < LARGE_NODES; i++) {
            checkpoint.node("/large/" + i, node(i, utf8("x".repeat(1 << 20) + "the end")));
        }
        NAMES.forEach(name -> checkpoint.node("/p/" + name, node(1, utf8("d"))));
        try (LmdbState state = open()) {
            state.write(checkpoint);
        }
        content = new String(Files.readAllBytes(directory.stateFile()), StandardCharsets.ISO_8859_1);
    }

    private LmdbState open() {
        return LmdbState.open(directory, SMALL);
    }

    private static boolean check(LmdbState state) {
        return state.check(Long.MAX_VALUE, () -> true) != null;
    }

    private void flip(long at, int bit) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(directory.stateFile().toFile(), "rw")) {
            file.seek(at);
            int was = file.read();
            file.seek(at);
            file.write(was ^ 1 << bit);
        }
    }

    /** Where keys of the children begin, in pages of one kind. A page's header has its kind at 10, and at 14 where its entries begin. */
    private List<Integer> keys(boolean ofBranches) {
        List<Integer> found = new ArrayList<>();
        for (int at = content.indexOf(STEM); at >= 0; at = content.indexOf(STEM, at + 1)) {
            int page = at / PAGE_BYTES * PAGE_BYTES;
            boolean isInUse = at - page > content.charAt(page + 14) + (content.charAt(page + 15) << 8);
            if (isInUse && content.charAt(page + 10) == (ofBranches ? 1 : 2)) {
                found.add(at - 1 - NodeKeys.HASH_BYTES);
            }
        }
        return found;
    }

    @Test
    void noFlippedBitOfAKeyHidesANodeOrShowsAnother() throws IOException {
        Random random = new Random(1);
        List<List<Integer>> keys = List.of(keys(false), keys(true));
        int[] told = new int[2];
        try (LmdbState state = open()) {
            assertTrue(check(state), "damage may come at any time");
            assertNull(state.find("/p/" + STEM));
            for (int i = 0; i < FLIPS; i++) {
                int kind = i % 2;
                int at = keys.get(kind).get(random.nextInt(keys.get(kind).size()))
                        + random.nextInt(NodeKeys.HASH_BYTES + 1 + NAMES.get(0).length());
                int bit = random.nextInt(Byte.SIZE);
                state.health().onDamage(damage -> told[kind]++);
                flip(at, bit);
                isRightOrRefused(() -> NAMES.forEach(name -> assertNotNull(state.find("/p/" + name), name + ", byte " + at)));
                isRightOrRefused(() -> assertEquals(NAMES, children(state), "byte " + at));
                flip(at, bit);
            }
        }
        assertTrue(told[0] >= FLIPS / 2 && told[1] > 0, told[0] + " in leaves, " + told[1] + " above them");
    }

    /** Else one multi of 20,000 creates between two nodes of a megabyte has every server read 40 GB. */
    @Test
    void aLargeNeighbourIsReadOnceAndItsKeyEachTime() throws IOException {
        try (LmdbState state = open()) {
            state.write(new MapCheckpoint("m").node("/q/neighbour", node(1, utf8("y".repeat(1 << 20)))));
            String all = new String(Files.readAllBytes(directory.stateFile()), StandardCharsets.ISO_8859_1);
            assertNull(state.find("/q/a"));
            flip(all.indexOf("y".repeat(100)), 1);
            assertNull(state.find("/q/b"));
            assertNull(state.find("/q/z"));
            flip(all.indexOf("y".repeat(100)), 1);
            flip(all.indexOf("neighbour"), 1);
            assertTrue(assertThrows(DataDirectoryException.class, () -> state.find("/q/neighbour")).isDamage());
        }
    }

    /** A timer that came too late made a member set its sound state aside. */
    @Test
    void aReadAfterTheCloseIsNoDamage() {
        LmdbState state = open();
        state.health().onDamage(damage -> fail(damage));
        assertNull(state.find("/nobody"));
        state.write(new MapCheckpoint("m"));
        state.close();
        assertThrows(RuntimeException.class, () -> state.find("/nobody"));
        assertFalse(state.health().isDamaged());
        assertFalse(Files.exists(mark()));
    }

    private static List<String> children(LmdbState state) {
        List<String> names = new ArrayList<>();
        state.forEachChild("/p", names::add);
        return names;
    }

    private static void isRightOrRefused(Runnable reads) {
        try {
            reads.run();
        } catch (DataDirectoryException e) {
            assertTrue(e.isDamage(), e.getMessage());
        }
    }

    @Test
    void theCheckFindsWhatNobodyReads() throws IOException {
        int key = keys(false).get(0);
        int entryCount = key / PAGE_BYTES * PAGE_BYTES + 12;
        try (LmdbState state = open()) {
            for (int at : List.of(key, key + 40, entryCount, content.indexOf("xxxx"), content.lastIndexOf("the end") + 6)) {
                flip(at, 1);
                DataDirectoryException e = assertThrows(DataDirectoryException.class, () -> check(state), "byte " + at);
                assertTrue(e.getMessage().contains("state.mdb is damaged"), e.getMessage());
                assertFalse(state.health().isChecked());
                flip(at, 1);
            }
            assertTrue(check(state));
            assertTrue(state.health().isChecked());
        }
    }

    /** Pages that are written meanwhile are no damage, neither when they were those of the check. */
    @Test
    void checkpointsGoOnMeanwhile() {
        try (LmdbState state = open()) {
            assertFalse(checkWhileWriting(state, 0), "the file may not grow");
            assertNull(state.check(Long.MAX_VALUE, () -> false));
            assertFalse(state.health().isChecked());
            assertTrue(checkWhileWriting(state, Long.MAX_VALUE));
        }
    }

    private static boolean checkWhileWriting(LmdbState state, long growthBytesMax) {
        AtomicInteger pages = new AtomicInteger();
        return state.check(growthBytesMax, () -> {
            if (pages.incrementAndGet() == 4) {
                for (int i = 0; i < 5; i++) {
                    MapCheckpoint checkpoint = new MapCheckpoint("m" + i);
                    NAMES.forEach(name -> checkpoint.node("/p/" + name, node(2, new byte[100])));
                    state.write(checkpoint);
                }
            }
            return true;
        }) != null;
    }

    @Test
    void whoeverComesUponDamageTellsOfItAndTheNextStartIsRefused() throws IOException {
        flip(keys(false).get(0), 1);
        List<Consumer<LmdbState>> readers = List.of(LargeStateTest::check, LargeStateTest::children,
                state -> state.snapshot(Long.MAX_VALUE).children("/p", null, Integer.MAX_VALUE), state -> {
                    StateExport export = state.export(1 << 16, Long.MAX_VALUE);
                    while (export.next() != null) {
                        continue;
                    }
                });
        for (Consumer<LmdbState> reader : readers) {
            Files.deleteIfExists(mark());
            try (LmdbState state = open()) {
                List<DataDirectoryException> told = new ArrayList<>();
                state.health().onDamage(told::add);
                assertEquals(List.of(assertThrows(DataDirectoryException.class, () -> reader.accept(state))), told);
            }
            assertTrue(assertThrows(DataDirectoryException.class, this::open).isDamage());
        }
    }

    private Path mark() {
        return directory.path().resolve("state.unchecked");
    }

    /** A process that dies leaves the mark as it is while the state is open. */
    @Test
    void afterTwoDeathsBeforeTheCheckItComesFirst() throws IOException {
        Path mark = mark();
        flip(keys(false).get(0), 1);
        for (int deaths = 0; deaths < 2; deaths++) {
            byte[] left;
            try (LmdbState state = open()) {
                assertFalse(state.health().isChecked());
                left = Files.readAllBytes(mark);
            }
            assertFalse(Files.exists(mark), "a stop is no death");
            Files.write(mark, left);
        }
        assertTrue(assertThrows(DataDirectoryException.class, this::open).isDamage());
        flip(keys(false).get(0), 1);
        try (LmdbState state = open()) {
            assertTrue(state.health().isChecked());
            assertFalse(Files.exists(mark));
        }
    }
}
