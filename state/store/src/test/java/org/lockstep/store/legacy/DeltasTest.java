package org.lockstep.store.legacy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.store.StoreFixtures;
import org.lockstep.store.TestDirectory;

/** With limits so low that a tree of 2,000 znodes goes through many merges. */
@Tag("slow")
class DeltasTest {
    private static final DeltaLimits LIMITS = new DeltaLimits(1, 8, 100, 400, 8);
    private static final String PATH = SampleState.childPath(7, 50);
    private static final String LONG_NAME = "x".repeat(600);

    @TempDir
    Path scratch;

    @AutoClose
    private LmdbState state;

    private final Random random = new Random(1);
    private StorageOptions options = StoreFixtures.SMALL;
    private TestDirectory directory;
    private SampleState sample;
    private int version = 10;

    private void start(int featureLevel) {
        directory = TestDirectory.open(scratch.resolve("source"));
        directory.markFeatureLevel(featureLevel);
        open();
        sample = new SampleState(state);
    }

    private void open() {
        state = LmdbState.open(directory, options, LIMITS);
    }

    private void reopen() {
        state.close();
        open();
        sample.reopen(state);
    }

    @Tag("release")
    @Test
    void everyReaderSeesTheNewestVersionAcrossMergesAndRestarts() {
        start(SharedSettings.LEVEL_REPLICATED);
        int merges = 0;
        for (int round = 0; round < 60; round++) {
            long before = deltaCount();
            changeAtRandom(random.nextInt(4) == 0 ? 5 : 100);
            merges += deltaCount() < before ? 1 : 0;
            if (random.nextInt(6) == 0) {
                reopen();
                state.check();
            }
            assertEquals(sample.data, contents(state), "round " + round);
        }
        assertTrue(merges >= 3, merges + " merges");
        assertTrue(deltaCount() < 3 * LIMITS.maxTableEntries(), deltaCount() + " deltas");
    }

    @Tag("release")
    @Test
    void checkpointsMayComeBetweenTheStepsOfAMerge() {
        start(SharedSettings.LEVEL_REPLICATED);
        int interrupted = 0;
        for (int round = 0; round < 60; round++) {
            change(100);
            sample.checkpoint(state::writeWithoutMerging);
            for (int steps = random.nextInt(30); steps > 0 && state.mergeBacklog() > 0; steps--) {
                state.mergeStep();
            }
            interrupted += state.mergeBacklog() > 0 ? 1 : 0;
            assertEquals(sample.data, contents(state), "round " + round);
        }
        assertTrue(interrupted >= 3, interrupted + " checkpoints left a backlog");
        reopen();
        state.check();
        assertEquals(sample.data, contents(state));
    }

    @Test
    void aDiskThatIsShortOfSpaceGetsNoDeltasAndLosesThoseItHas() {
        start(SharedSettings.LEVEL_REPLICATED);
        changeAtRandom(100);
        assertTrue(deltaCount() > 0);

        state.setDiskSpace(new DiskSpace(100 << 20, Long.MAX_VALUE));
        for (int round = 0; round < 5; round++) {
            changeAtRandom(100);
            assertEquals(0, deltaCount());
            assertEquals(sample.data, contents(state));
        }

        state.setDiskSpace(DiskSpace.UNLIMITED);
        changeAtRandom(100);
        assertTrue(deltaCount() > 0);
        reopen();
        state.check();
        assertEquals(sample.data, contents(state));
    }

    @Test
    void aMergeWaitsWhileTheDiskIsAlmostFull() {
        start(SharedSettings.LEVEL_REPLICATED);
        changeAtRandom(100);
        long before = deltaCount();

        state.setDiskSpace(new DiskSpace(1 << 20, Long.MAX_VALUE));
        for (int round = 0; round < 20; round++) {
            changeAtRandom(100);
        }

        assertTrue(deltaCount() >= before && deltaCount() <= 2 * before, "at most one marker for each delta");
        assertEquals(sample.data, contents(state));
    }

    @Tag("release")
    @Test
    void theSpaceOnTheDiskMayChangeAtAnyStepOfAMerge() {
        start(SharedSettings.LEVEL_REPLICATED);
        long[] spaces = {1 << 20, 100 << 20, Long.MAX_VALUE, Long.MAX_VALUE};
        for (int round = 0; round < 60; round++) {
            state.setDiskSpace(new DiskSpace(spaces[random.nextInt(spaces.length)], Long.MAX_VALUE));
            change(100);
            sample.checkpoint(state::writeWithoutMerging);
            for (int steps = random.nextInt(30); steps > 0 && state.mergeBacklog() > 0; steps--) {
                state.mergeStep();
            }
            if (random.nextInt(6) == 0) {
                reopen();
                state.check();
            }
            assertEquals(sample.data, contents(state), "round " + round);
        }
    }

    @Test
    void aStarvedMergeHoldsBackAllWritesUntilItEnds() {
        start(SharedSettings.LEVEL_REPLICATED);
        while (state.mergeBacklog() < Integer.MAX_VALUE) {
            assertTrue(deltaCount() < 4 * LIMITS.maxTableEntries(), deltaCount() + " deltas, and writes go on");
            change(100);
            sample.checkpoint(state::writeWithoutMerging);
        }
        long before = deltaCount();
        while (state.mergeBacklog() == Integer.MAX_VALUE) {
            state.mergeStep();
        }
        assertEquals(0, state.mergeBacklog());
        assertTrue(deltaCount() < before);
        assertEquals(sample.data, contents(state));
    }

    @Test
    void snapshotsAndExportsKeepTheirCheckpointWhileItsDeltasAreMerged() {
        start(SharedSettings.LEVEL_REPLICATED);
        while (deltaCount() <= LIMITS.maxTableEntries() + 100) { // until both tables are in use
            changeAtRandom(100);
        }

        Map<String, String> expected = new TreeMap<>(sample.data);
        TestDirectory target = TestDirectory.open(scratch.resolve("target"));
        try (LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE);
                StateExport export = state.export(4096, Long.MAX_VALUE)) {
            for (int round = 0; round < 15; round++) {
                changeAtRandom(100);
            }
            assertEquals(expected, contents(snapshot));
            snapshot.children(SampleState.parentPath(0), null, Integer.MAX_VALUE)
                    .forEach((path, node) -> assertEquals(expected.get(path), text(node)));

            try (StateImport copy = StateImport.open(target, options, export.header())) {
                for (byte[] chunk = export.next(); chunk != null; chunk = export.next()) {
                    copy.write(chunk);
                }
                copy.activate();
            }
            try (LmdbState copied = LmdbState.open(target, options)) {
                assertEquals(expected, contents(copied));
            }
        }
    }

    @Test
    void aCommitThatOutgrowsTheMapIsRepeatedWhole() {
        options = new StorageOptions(64 << 20, 64 << 10, 128 << 10, 1 << 20);
        start(SharedSettings.LEVEL_REPLICATED);
        for (int round = 0; round < 30; round++) {
            state.snapshot(Long.MAX_VALUE); // keeps the file growing, until the map moves
            changeAtRandom(100);
            if (round % 10 == 9) {
                reopen();
            }
        }
        state.check();
        assertEquals(sample.data, contents(state));
    }

    @Test
    void aDeletedZnodeDoesNotComeBackFromItsDelta() {
        start(SharedSettings.LEVEL_REPLICATED);
        updateWithOthers(PATH);
        sample.delete(PATH);
        sample.checkpoint();
        for (int round = 0; round < 12; round++) {
            assertNull(state.find(PATH));
            updateWithOthers(SampleState.childPath(1, 1));
        }
        state.check();
    }

    @Test
    void featureLevelOneWritesNothingThatOlderReleasesWouldMiss() throws IOException {
        start(1);
        changeAtRandom(100);
        assertEquals(0, deltaCount());
        assertFalse(Files.readString(directory.stateFile(), ISO_8859_1).contains("deltas"));

        directory.markFeatureLevel(SharedSettings.LEVEL_REPLICATED);
        changeAtRandom(100);
        assertTrue(deltaCount() > 0);
        assertEquals(sample.data, contents(state));
    }

    @Test
    void aDamagedDeltaNeverUncoversTheOlderVersion() throws IOException {
        start(SharedSettings.LEVEL_REPLICATED);
        updateWithOthers(PATH);
        String file = Files.readString(directory.stateFile(), ISO_8859_1);
        int name = file.lastIndexOf("child-1050", file.indexOf(sample.data.get(PATH)));
        try (FileChannel channel = FileChannel.open(directory.stateFile(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {'C'}), name);
        }
        assertTrue(assertThrows(DataDirectoryException.class, () -> state.find(PATH))
                .isDamage());
        assertTrue(assertThrows(DataDirectoryException.class, state::check).isDamage());
    }

    @Test
    void theIndexKeepsEveryPositionOfAHashWhenItGrows() {
        start(1);
        DeltaIndex index = new DeltaIndex(0);
        for (int position = 0; position < 3000; position++) {
            index.add(position % 1000 << 8);
        }
        int newest = index.newest(7 << 8);
        assertEquals(
                List.of(2007, 1007, 7, DeltaIndex.NONE),
                List.of(newest, index.previous(newest), index.previous(1007), index.previous(7)));
        assertEquals(DeltaIndex.NONE, index.newest(1));
    }

    @Test
    void theStoredFormOfADeltaDoesNotChange() {
        start(SharedSettings.LEVEL_REPLICATED);
        state.close();
        try (LmdbEnv env = LmdbEnv.open(directory.stateFile(), options.stateMapBytes())) {
            Dbi<ByteBuffer> table = env.table(Deltas.TABLE_NAMES.get(0));
            try (Txn<ByteBuffer> txn = env.read()) {
                ByteBuffer first = table.get(txn, ByteBuffer.allocateDirect(2 * Integer.BYTES));
                assertEquals(
                        "c36e788e01001b04789a3ece8dcf38f0041f0c33223432006368696c642d31303937d9619a47010100000000",
                        HexFormat.of().formatHex(KnownGaps.Gap.copyOf(first), 0, 44));
            }
        }
        open();
    }

    private long deltaCount() {
        return state.unmergedEntries();
    }

    private void updateWithOthers(String path) {
        sample.set(path, ++version);
        for (int child = 0; child < SampleState.CHILDREN; child++) {
            sample.set(SampleState.childPath(version % 5, child), version);
        }
        sample.checkpoint();
    }

    private void changeAtRandom(int count) {
        change(count);
        sample.checkpoint();
    }

    /** Small and large updates, deletions and creations, on few enough paths that they often follow each other. */
    private void change(int count) {
        for (int i = 0; i < count; i++) {
            int child = random.nextInt(SampleState.CHILDREN);
            String path = SampleState.childPath(random.nextInt(4), child) + (child % 25 == 0 ? LONG_NAME : "");
            String text = "version " + ++version;
            int kind = random.nextInt(10);
            if (!sample.data.containsKey(path)) {
                sample.data.put(path, text);
                sample.create(path, text);
            } else if (kind == 0) {
                sample.delete(path);
            } else {
                sample.set(path, kind == 1 ? text + ".".repeat(3 * DeltaRecords.MAX_DATA_BYTES) : text);
            }
        }
    }

    private static Map<String, String> contents(StateBase base) {
        Map<String, String> all = new TreeMap<>();
        for (int parent = 0; parent < SampleState.PARENTS; parent++) {
            String parentPath = SampleState.parentPath(parent);
            base.forEachChild(parentPath, name -> all.put(parentPath + "/" + name, ""));
        }
        all.replaceAll((path, empty) -> text(base.find(path)));
        return all;
    }

    private static String text(Node node) {
        return new String(node.data, UTF_8);
    }
}
