package org.lockstep.store.legacy;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.store.StoreFixtures.SMALL;
import static org.lockstep.store.StoreFixtures.node;
import static org.lockstep.store.StoreFixtures.utf8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.MetaPages;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase.Table;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.store.TestDirectory;

class LmdbStateTest {
    @TempDir
    Path dataDir;

    private TestDirectory directory;

    @BeforeEach
    void createDirectory() {
        directory = TestDirectory.open(dataDir);
    }

    private LmdbState open() {
        return LmdbState.open(directory, SMALL);
    }

    private static Set<String> children(LmdbState state, String path) {
        Set<String> names = new TreeSet<>();
        state.forEachChild(path, name -> {
            assertTrue(names.add(name), "twice: " + name);
            assertNotNull(state.find((path.equals("/") ? "" : path) + "/" + name), "a visitor may look for nodes");
        });
        return names;
    }

    /** Where a search has ended is remembered: neither the nodes at its two sides nor what comes later may be missed for that. */
    @Test
    void aSearchInVainHidesNoNode() {
        Random random = new Random(1);
        Set<String> there = new TreeSet<>();
        Supplier<String> anyPath = () -> "/" + random.nextInt(3) + "/" + random.nextInt(12);
        try (LmdbState state = open()) {
            for (int round = 0; round < 40; round++) {
                for (int i = 0; i < 300; i++) {
                    String path = anyPath.get();
                    assertEquals(there.contains(path), state.find(path) != null, path + " among " + there);
                }
                String changed = anyPath.get();
                boolean comes = there.add(changed) || !there.remove(changed);
                state.write(new MapCheckpoint("m" + round).node(changed, comes ? node(1, null) : null));
            }
        }
    }

    /** A search that is led to another leaf ends between two sound keys, and all the leaves in between would seem to be empty. */
    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    void aBranchThatLeadsAstrayHidesNoOtherLeaves(int wrongChild) throws IOException {
        List<String> paths = IntStream.range(1000, 2000).mapToObj(i -> "/q/" + i).toList();
        try (LmdbState state = open()) {
            MapCheckpoint all = new MapCheckpoint("m");
            paths.forEach(path -> all.node(path, node(1, new byte[100])));
            state.write(all);
            copyChildOfTheOnlyBranch(directory.stateFile(), wrongChild, 10);
            List<String> hidden = new ArrayList<>();
            DataDirectoryException damage = assertThrows(DataDirectoryException.class,
                    () -> paths.stream().filter(path -> state.find(path) == null).forEach(hidden::add));
            assertTrue(damage.isDamage() && state.health().isDamaged(), damage.getMessage());
            assertTrue(hidden.size() <= 1, hidden.toString());
        }
    }

    /** LMDB's page: its kind at byte 10, from byte 16 on where its entries are; that of a branch begins with the child's number. */
    private static void copyChildOfTheOnlyBranch(Path file, int from, int to) throws IOException {
        int pageBytes = MetaPages.read(file).pageBytes;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer pages = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size()).order(ByteOrder.nativeOrder());
            int branch = IntStream.range(2, pages.limit() / pageBytes).map(page -> page * pageBytes)
                    .filter(page -> pages.getShort(page + 10) == 1).findFirst().orElseThrow();
            pages.putInt(branch + pages.getShort(branch + 16 + 2 * to), pages.getInt(branch + pages.getShort(branch + 16 + 2 * from)));
        }
    }

    @Test
    void holdsWhatACheckpointWroteAcrossReopening() {
        byte[] large = new byte[1 << 20];
        large[large.length - 1] = 9;
        try (LmdbState state = open()) {
            assertNull(state.mark());
            assertNull(state.find("/"));
            state.write(new MapCheckpoint("m1").node("/", node(1, null)).node("/a", node(2, utf8("x")))
                    .node("/a/b", node(3, large)).node("/ab", node(4, new byte[0]))
                    .entry(Table.META, "k", utf8("v")).entry(Table.SESSIONS, "s", new byte[0]));
            assertEquals(1, state.find("/").version);
            assertNull(state.find("/").data);
            assertEquals(0, state.find("/ab").data.length);
            state.write(new MapCheckpoint("m2").node("/ab", null).node("/a", node(5, utf8("y"))).entry(Table.META, "k", null)
                    .entry(Table.META, "never", null).node("/never", null));
            assertNull(state.find("/ab"));
            assertEquals(5, state.find("/a").version);
        }
        try (LmdbState state = open()) {
            assertArrayEquals(utf8("m2"), state.mark());
            assertArrayEquals(large, state.find("/a/b").data);
            assertEquals(Set.of("a"), children(state, "/"));
            assertEquals(Set.of("b"), children(state, "/a"));
            assertEquals(Set.of(), children(state, "/a/b"));
            TreeMap<String, Integer> found = new TreeMap<>();
            for (Table table : Table.values()) {
                state.forEach(table, (key, value) -> found.put(table + new String(key), value.length));
            }
            assertEquals("{SESSIONSs=0}", found.toString());
        }
    }

    @Test
    void keepsLongNamesApart() {
        String stem = "n".repeat(500);
        String umlauts = "\u00fc".repeat(247);
        List<String> names = List.of(stem + "a", stem + "b", "n".repeat(494), "n".repeat(495), "n".repeat(100_000), umlauts,
                umlauts + "\u00fc", umlauts + "\u00f6", "\u20ac".repeat(300), "a");
        try (LmdbState state = open()) {
            MapCheckpoint checkpoint = new MapCheckpoint("m").node("/p", node(0, null));
            for (int i = 0; i < names.size(); i++) {
                checkpoint.node("/p/" + names.get(i), node(i, utf8("d" + i)));
            }
            state.write(checkpoint);
            for (int i = 0; i < names.size(); i++) {
                assertEquals(i, state.find("/p/" + names.get(i)).version);
            }
            assertNull(state.find("/p/" + stem + "c"));
            assertEquals(new TreeSet<>(names), children(state, "/p"));
            state.write(new MapCheckpoint("m").node("/p/" + stem + "b", null));
            assertNull(state.find("/p/" + stem + "b"));
            assertNotNull(state.find("/p/" + stem + "a"));
        }
    }

    @Test
    void goesOnWithAListingWhereItStoppedAlsoWhenThatChildIsGone() {
        Set<String> names = Set.of("a", "ab", "z", "\u00fc", "\uff21", "n".repeat(494), "n".repeat(495), "n".repeat(500) + "a",
                "n".repeat(500) + "b", "n".repeat(100_000), "\u20ac".repeat(300));
        try (LmdbState state = open()) {
            MapCheckpoint checkpoint = new MapCheckpoint("m").node("/", node(0, null));
            names.forEach(name -> checkpoint.node("/" + name, node(1, null)).node("/a/" + name, node(1, null)));
            state.write(checkpoint);
            for (String parent : List.of("/a", "/")) {
                List<String> all = new ArrayList<>();
                assertNull(state.someChildren(parent, null, all::add));
                assertEquals(names, Set.copyOf(all));
                for (int i = 0; i < all.size(); i++) {
                    String from = all.get(i);
                    for (int k = 0; k < all.size(); k++) {
                        assertEquals(Integer.compare(i, k), Integer.signum(state.compareNames(from, all.get(k))));
                    }
                    assertEquals(i + 1 < all.size() ? all.get(i + 1) : null, state.someChildren(parent, from, name -> false));
                }
                for (int i = all.size() - 2; i >= 0; i--) {
                    String gone = all.remove(i);
                    state.write(new MapCheckpoint("m").node((parent.equals("/") ? "" : parent) + "/" + gone, null));
                    List<String> rest = new ArrayList<>();
                    assertNull(state.someChildren(parent, gone, rest::add));
                    assertEquals(all.subList(i, all.size()), rest);
                }
            }
        }
    }

    @Test
    void listsALargeFamily() {
        int count = 100_000;
        try (LmdbState state = open()) {
            MapCheckpoint checkpoint = new MapCheckpoint("m").node("/f/x", node(1, null)).node("/g", node(1, null));
            for (int i = 0; i < count; i++) {
                checkpoint.node("/f/" + i, node(i, null));
            }
            state.write(checkpoint);
            Set<String> names = children(state, "/f");
            assertEquals(count + 1, names.size());
            assertTrue(names.contains("0") && names.contains("99999") && names.contains("x"));
        }
    }

    @Test
    void growsItsMapUnderItsReaders() {
        StorageOptions tiny = new StorageOptions(256 << 10, 256 << 10, 256 << 10, 0);
        try (LmdbState state = LmdbState.open(directory, tiny)) {
            state.write(new MapCheckpoint("m0").node("/first", node(1, utf8("here"))));
            LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE);
            assertNotNull(state.find("/first"));
            MapCheckpoint checkpoint = new MapCheckpoint("m1");
            for (int i = 0; i < 50; i++) {
                checkpoint.node("/big" + i, node(i, new byte[100_000]));
            }
            state.write(checkpoint);
            assertArrayEquals(utf8("here"), state.find("/first").data);
            for (int i = 0; i < 50; i++) {
                assertEquals(i, state.find("/big" + i).version);
            }
            assertThrows(IllegalStateException.class, () -> snapshot.find("/first"));
            snapshot.close();
        }
    }

    /** A search for a missing znode leaves a cursor, which must not outlive the transaction that the growth ends. */
    @Test
    void closesAfterItsMapHasGrown() {
        StorageOptions tiny = new StorageOptions(256 << 10, 256 << 10, 256 << 10, 0);
        try (LmdbState state = LmdbState.open(directory, tiny)) {
            state.write(new MapCheckpoint("m0").node("/first", node(1, null)));
            assertNull(state.find("/missing"));
            state.write(new MapCheckpoint("m1").node("/big", node(1, new byte[900_000])));
        }
        try (LmdbState state = LmdbState.open(directory, tiny)) {
            assertEquals(900_000, state.find("/big").data.length);
        }
    }

    @Test
    void snapshotsAndExportsPinItWhileTheyAreOpen() {
        try (LmdbState state = open()) {
            state.write(new MapCheckpoint("m1").node("/a", node(1, null)));
            assertFalse(state.isPinned());
            LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE);
            assertTrue(state.isPinned());
            snapshot.close();
            assertFalse(state.isPinned());
            StateExport export = state.export(4096, Long.MAX_VALUE);
            assertTrue(state.isPinned());
            export.close();
            assertFalse(state.isPinned());
        }
    }

    @Test
    void aSnapshotStaysWhileCheckpointsGoOn() {
        try (LmdbState state = open()) {
            state.write(new MapCheckpoint("m1").node("/a", node(1, null)));
            try (LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE)) {
                state.write(new MapCheckpoint("m2").node("/a", node(2, null)).node("/b", node(1, null)));
                assertArrayEquals(utf8("m1"), snapshot.mark());
                assertEquals(1, snapshot.find("/a").version);
                List<String> names = new ArrayList<>();
                snapshot.forEachChild("/", names::add);
                assertEquals(List.of("a"), names);
                Node now = state.find("/a");
                assertEquals(2, now.version);
            }
        }
    }

    @Test
    void aSnapshotGivesOutChildrenPartByPart() {
        MapCheckpoint tree = new MapCheckpoint("m1").node("/", node(1, null)).node("/wide", node(1, null)).node("/widf", node(1, null));
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 300; i++) {
            String name = "/wide/" + (i % 3 == 0 ? "long".repeat(150) : i % 3 == 1 ? "größe" : "") + i;
            tree.node(name, node(i, new byte[i])).node(name + "/below", node(i, null));
            names.add(name);
        }
        try (LmdbState state = open()) {
            state.write(tree);
            try (LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE)) {
                Set<String> found = new TreeSet<>();
                String last = null;
                int parts = 0;
                for (var part = snapshot.children("/wide", null, 4096); !part.isEmpty(); part = snapshot.children("/wide", last, 4096)) {
                    for (var child : part.entrySet()) {
                        last = child.getKey();
                        assertTrue(found.add(last), last);
                        assertEquals(child.getValue().version, child.getValue().data.length);
                    }
                    parts++;
                }
                assertEquals(names, found);
                assertTrue(parts > 10, () -> "read in one go");
            }
        }
    }

    /** A slow reader must not fill the disk. */
    @Test
    void aSnapshotEndsWhenTheFileHasGrownTooMuch() {
        try (LmdbState state = open()) {
            state.write(new MapCheckpoint("m1").node("/a", node(1, null)));
            LmdbState.Snapshot patient = state.snapshot(Long.MAX_VALUE);
            LmdbState.Snapshot bounded = state.snapshot(50_000);
            state.write(new MapCheckpoint("m2").node("/b", node(1, new byte[100_000])));
            assertThrows(IllegalStateException.class, () -> bounded.find("/a"));
            assertEquals(1, patient.find("/a").version);
            patient.close();
        }
    }

    /** The reader stays on its own thread while checkpoints come from another. */
    @Tag("slow")
    @Tag("release")
    @Test
    void readsWhileCheckpointsAreWritten() throws Exception {
        int rounds = 60;
        AtomicInteger written = new AtomicInteger(-1);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        StorageOptions tiny = new StorageOptions(256 << 10, 256 << 10, 256 << 10, 0);
        try (LmdbState state = LmdbState.open(directory, tiny)) {
            Thread writer = new Thread(() -> {
                try {
                    for (int round = 0; round < rounds; round++) {
                        MapCheckpoint checkpoint = new MapCheckpoint("m" + round);
                        for (int i = 0; i < 100; i++) {
                            checkpoint.node("/n" + i, node(round, new byte[round * 10]));
                        }
                        state.write(checkpoint.node("/r" + round, node(round, new byte[50_000])));
                        written.set(round);
                    }
                } catch (Throwable e) {
                    failure.set(e);
                }
            });
            writer.start();
            while (writer.isAlive()) {
                int before = written.get();
                Node found = state.find("/n" + (before + 100) % 100);
                if (before >= 0) {
                    assertTrue(found.version >= before, "round " + found.version + " after " + before);
                    assertEquals(found.version * 10, found.data.length);
                    assertTrue(children(state, "/").size() >= 101 + before);
                }
            }
            assertNull(failure.get());
            assertEquals(rounds - 1, state.find("/n5").version);
        }
    }
}
