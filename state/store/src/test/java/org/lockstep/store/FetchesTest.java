package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.state.AclList;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.store.common.StateSnapshot;

/** Fetches against the real page cache. It needs GNU dd, and a temporary directory on a disk. */
@Tag("slow")
class FetchesTest {
    private static final int CHILDREN = 300;

    @TempDir
    Path temp;

    @AutoClose
    private TinyStore tiny;

    private Fetches fetches;

    @BeforeEach
    void openColdState() throws Exception {
        tiny = new TinyStore(temp.resolve("state"));
        Map<String, Node> nodes = new HashMap<>();
        nodes.put("/top", node(2, 0));
        for (String parent : List.of("/top/a", "/top/b")) {
            nodes.put(parent, node(CHILDREN, 0));
            for (int i = 0; i < CHILDREN; i++) {
                nodes.put(parent + "/" + i, node(0, 100));
            }
        }
        write(nodes);
        write(Map.of("/large", node(0, 3 * Node.LARGE_DATA_BYTES), "/top/a/7", node(0, 50)));
        tiny.reopen(); // the kernel keeps pages that are mapped
        evict();
        fetches = tiny.store.fetches();
    }

    private static Node node(int children, int dataBytes) {
        return new Node(1, 2, 3, 4, 5, 6, 7, 8, children, 0, AclList.OPEN, new byte[dataBytes]);
    }

    private void write(Map<String, Node> nodes) {
        MapCheckpoint checkpoint = new MapCheckpoint("m");
        nodes.forEach(checkpoint::node);
        tiny.store.write(checkpoint);
    }

    private void evict() throws Exception {
        List<String> command = new ArrayList<>(
                List.of("sh", "-ec", "for file; do dd if=\"$file\" iflag=nocache count=0 status=none; done", "sh"));
        tiny.files().forEach(file -> command.add(file.toString()));
        assertEquals(0, new ProcessBuilder(command).start().waitFor());
    }

    private static void runElsewhere(Runnable fetch) throws InterruptedException {
        assertNotNull(fetch);
        Thread thread = new Thread(fetch);
        thread.start();
        thread.join();
    }

    @Test
    void aFetchedZnodeNeedsNoDisk() throws Exception {
        for (String path : List.of("/top/a/7", "/top/b/100", "/large")) {
            runElsewhere(fetches.ofZnode(path));
            assertNull(fetches.ofZnode(path), path);
            assertNotNull(tiny.store.find(path));
        }
        assertEquals(3, tiny.gauge("state.fetches"));
        assertNotNull(fetches.ofChildren("/top/b"), "the rest is still on the disk");
    }

    @Test
    void aFetchedListingNeedsNoDisk() throws Exception {
        runElsewhere(fetches.ofChildren("/top/a"));

        assertNull(fetches.ofChildren("/top/a"));
        assertAllInMemory("/top/a");
    }

    @Test
    void aFetchedSubtreeNeedsNoDisk() throws Exception {
        runElsewhere(fetches.ofSubtree("/top", Integer.MAX_VALUE));

        assertAllInMemory("/top/a");
        assertAllInMemory("/top/b");
        assertNull(fetches.ofSubtree("/top/a/1", Integer.MAX_VALUE), "a leaf needs no walk");
    }

    private void assertAllInMemory(String parent) {
        for (int i = 0; i < CHILDREN; i++) {
            assertNull(fetches.ofZnode(parent + "/" + i));
        }
    }

    /** On ZFS, read(2) and memory maps have separate caches. So they do here, because they get separate copies. */
    @Test
    void aFetchFillsThePageCacheEvenIfReadsBypassIt() throws Exception {
        Map<Path, Path> copies = new HashMap<>();
        for (Path file : tiny.files()) {
            copies.put(file, Files.copy(file, temp.resolve(file.getFileName())));
        }
        evict();
        for (Path file : copies.keySet()) {
            Files.move(copies.get(file), file, StandardCopyOption.ATOMIC_MOVE);
        }

        runElsewhere(fetches.ofChildren("/top/a"));

        assertNull(fetches.ofChildren("/top/a"));
        assertAllInMemory("/top/a");
    }

    @Test
    void aLateFetchReadsTheFilesThatHaveReplacedItsOwn() throws Exception {
        Runnable fetch = fetches.ofZnode("/top/b/100");
        write(Map.of("/top/b/100", node(0, 2 * Node.LARGE_DATA_BYTES)));
        evict();

        runElsewhere(fetch);

        assertNull(fetches.ofZnode("/top/b/100"));
        assertFalse(tiny.store.isPinned());
    }

    @Test
    void damageIsLeftToTheReadThatFollows() throws Exception {
        Runnable fetch = fetches.ofZnode("/top/b/100");
        for (Path file : tiny.files()) {
            Files.write(file, new byte[(int) Files.size(file)]);
        }

        fetch.run();

        assertNull(fetches.ofZnode("/top/b/100"));
        assertFalse(tiny.store.health().isDamaged());
        assertThrows(DataDirectoryException.class, () -> tiny.store.find("/top/b/100"));
    }

    @Test
    void aClosedStateFetchesNothing() {
        Runnable fetch = fetches.ofZnode("/top/b/100");
        tiny.close();

        assertDoesNotThrow(fetch::run);
        assertNull(fetches.ofZnode("/top/b/100"));
    }

    @Test
    void theLastReaderOfAClosedStateUnmapsItsFiles() throws Exception {
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            List<String> names = new ArrayList<>();
            snapshot.forEachChild("/top/a", name -> {
                tiny.close();
                names.add(name);
            });
            assertEquals(CHILDREN, names.size());
        }
        assertFalse(Files.readString(Path.of("/proc/self/maps")).contains(temp + "/"), "they keep their disk space");
    }

    @Test
    void aLongPathDoesNotMultiplyTheHeapOfAListingsStep() {
        String parent = "/" + "p".repeat(10_000);
        Map<String, Node> nodes = new HashMap<>(Map.of(parent, node(CHILDREN, 0)));
        for (int i = 0; i < CHILDREN; i++) {
            nodes.put(parent + "/" + i, node(0, 0));
        }
        write(nodes);
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            assertEquals(7, snapshot.children(parent, null, 64 << 10).size());
        }
    }

    @Test
    @Timeout(60)
    void aBusyServerSkipsFetchesOnlyWhileEverythingIsInMemory() throws Exception {
        for (int i = 0; i < 200; i++) {
            assertTrue(fetches.mayBeNeeded());
            TimeUnit.MILLISECONDS.sleep(1);
        }
        tiny.store.check();
        awaitNeed(false);
        evict();
        awaitNeed(true);
    }

    private void awaitNeed(boolean expected) throws InterruptedException {
        while (fetches.mayBeNeeded() != expected) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }
}
