package org.lockstep.store.legacy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.store.StoreFixtures;
import org.lockstep.store.TestDirectory;
import org.lockstep.store.common.NodeKeys;

@Tag("slow")
class LargeValuesTest {
    /** Small updates become deltas at once. */
    private static final DeltaLimits LIMITS = new DeltaLimits(1, 8, 100, 400, 8);

    /** Every change unloads the data that it keeps. */
    private static final StateOptions NO_CACHE = new StateOptions(false, false, false, 0);

    private static final String PATH = SampleState.childPath(7, 50);

    @TempDir
    Path scratch;

    @AutoClose
    private LmdbState state;

    private StorageOptions options = StoreFixtures.SMALL;
    private TestDirectory directory;
    private SampleState sample;
    private int version;

    @Tag("release")
    @Test
    void randomChangesLeaveExactlyTheValuesThatZnodesHave() {
        start(SharedSettings.LEVEL_REPLICATED);
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            for (int i = 0; i < 30; i++) {
                int child = random.nextInt(20);
                change(SampleState.childPath(0, child) + (child % 5 == 0 ? "x".repeat(600) : ""), random);
            }
            sample.checkpoint();
            assertHoldsTheSample(state);
            if (round % 4 == 0) {
                assertEquals(largeZnodes(), storedIds().size(), "round " + round);
                state.check();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, SharedSettings.LEVEL_REPLICATED})
    void unloadedDataSurvivesCheckpointsWhereverItIsStored(int featureLevel) {
        start(featureLevel);
        sample.reopen(state, NO_CACHE);
        Random random = new Random(1);
        int[] sizes = {10, 500, 900, 5000, Node.LARGE_DATA_BYTES};
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 40; i++) {
                String parent = SampleState.childPath(0, random.nextInt(60));
                if (random.nextBoolean()) {
                    sample.set(parent, ++version + ".".repeat(sizes[random.nextInt(sizes.length)]));
                } else {
                    change(parent + "/child", random);
                }
            }
            sample.checkpoint();
            assertHoldsTheSample(state);
        }
        state.check();
    }

    private void change(String path, Random random) {
        String text = random.nextBoolean() ? large() : "small " + ++version;
        if (!sample.data.containsKey(path)) {
            create(path, text);
        } else if (random.nextInt(5) == 0) {
            sample.delete(path);
        } else {
            sample.set(path, text);
        }
    }

    @Test
    void aNewChildDoesNotRewriteItsParentsData() {
        start(SharedSettings.LEVEL_REPLICATED);
        sample.set(PATH, large());
        sample.checkpoint();
        create(PATH + "/child", "small");
        sample.checkpoint();
        assertEquals(List.of(0L), storedIds());
        assertEquals(1, state.find(PATH).childCount);
        assertHoldsTheSample(state);
    }

    @Test
    void unloadedDataMovesApartOnceAndThenKeepsItsEntry() {
        start(1);
        sample.set(PATH, large());
        sample.checkpoint();
        directory.markFeatureLevel(SharedSettings.LEVEL_REPLICATED);
        for (int child = 0; child < 2; child++) {
            sample.reopen(state, NO_CACHE);
            create(PATH + "/" + child, "small");
            sample.checkpoint();
            assertEquals(List.of(0L), storedIds());
        }
        state.check();
        assertHoldsTheSample(state);
    }

    @Test
    void aLargeCheckpointTakesSeveralCommitsEvenIfTheMapMustGrow() {
        options = new StorageOptions(64 << 20, 64 << 10, 2 << 20, 1 << 20);
        start(SharedSettings.LEVEL_REPLICATED);
        long before = lastCommit();
        setMany();
        sample.checkpoint();
        assertTrue(lastCommit() - before >= 4, lastCommit() - before + " commits");
        state.check();
        assertHoldsTheSample(state);
    }

    @Test
    void valuesOfAnInterruptedCheckpointAreIgnoredAndThenDeleted() {
        start(SharedSettings.LEVEL_REPLICATED);
        sample.set(PATH, large());
        sample.checkpoint();
        withFile(env -> {
            LargeValues values = new LargeValues(env, new EntryTable(env, LmdbState.SYSTEM));
            for (int i = 0; i < 5; i++) {
                values.add(new byte[3 << 20]);
            }
            values.writeAhead(List.of(), change -> env.commit(change, env::grow));
        });
        assertEquals(5, storedIds().size());
        state.check();
        assertHoldsTheSample(state);

        sample.set(SampleState.childPath(1, 1), large());
        sample.checkpoint();
        assertEquals(List.of(0L, 1L), storedIds());
        state.check();
        assertHoldsTheSample(state);
    }

    @Test
    void snapshotsAndExportsKeepTheirValues() {
        start(SharedSettings.LEVEL_REPLICATED);
        setMany();
        create(SampleState.childPath(0, 0) + "x".repeat(600), large());
        sample.checkpoint();
        TestDirectory target = TestDirectory.open(scratch.resolve("target"));
        try (LmdbState.Snapshot snapshot = state.snapshot(Long.MAX_VALUE);
                StateExport export = state.export(100_000, Long.MAX_VALUE)) {
            var expected = new TreeMap<>(sample.data);
            setMany();
            sample.checkpoint();
            sample.data.putAll(expected);
            assertHoldsTheSample(snapshot);
            assertEquals(
                    2,
                    snapshot.children(SampleState.parentPath(0), null, 100_000).size());

            try (StateImport copy = StateImport.open(target, options, export.header())) {
                for (byte[] chunk = export.next(); chunk != null; chunk = export.next()) {
                    copy.write(chunk);
                }
                copy.activate();
            }
            try (LmdbState copied = LmdbState.open(target, options)) {
                assertHoldsTheSample(copied);
            }
        }
    }

    @Test
    void featureLevelOneKeepsDataInTheZnodeWhereLevelTwoStillFindsIt() {
        start(1);
        sample.set(PATH, large());
        sample.checkpoint();
        withFile(env -> assertFalse(env.hasTable(LargeValues.TABLE_NAME)));

        directory.markFeatureLevel(SharedSettings.LEVEL_REPLICATED);
        sample.set(SampleState.childPath(1, 1), large());
        sample.checkpoint();
        assertEquals(List.of(0L), storedIds());
        state.check();
        assertHoldsTheSample(state);
    }

    @Test
    void aCorruptValueIsDamage() throws IOException {
        start(SharedSettings.LEVEL_REPLICATED);
        sample.set(PATH, large());
        sample.checkpoint();
        int offset = Files.readString(directory.stateFile(), ISO_8859_1).indexOf(sample.data.get(PATH));
        try (FileChannel channel = FileChannel.open(directory.stateFile(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {'!'}), offset + 30_000);
        }
        assertDamaged(() -> state.find(PATH));
        assertDamaged(state::check);
        assertDamaged(() -> {
            try (StateExport export = state.export(Integer.MAX_VALUE >> 8, Long.MAX_VALUE)) {
                export.next();
            }
        });
    }

    @Test
    void aMissingValueIsDamage() {
        start(SharedSettings.LEVEL_REPLICATED);
        sample.set(PATH, large());
        sample.checkpoint();
        withFile(env -> env.commit(env.table(LargeValues.TABLE_NAME)::drop, env::grow));
        assertDamaged(() -> state.find(PATH));
        assertDamaged(state::check);
    }

    @Test
    void theStoredFormOfAReferenceDoesNotChange() {
        start(SharedSettings.LEVEL_REPLICATED);
        sample.set(PATH, "x".repeat(Node.LARGE_DATA_BYTES));
        sample.checkpoint();
        withFile(env -> {
            var nodes = env.table(LmdbState.NODES);
            try (Txn<ByteBuffer> txn = env.read()) {
                byte[] record = KnownGaps.Gap.copyOf(
                        nodes.get(txn, new NodeKeys().set(PATH).buffer()));
                assertEquals(
                        "020000000000000000000100001b6447ad0101", HexFormat.of().formatHex(record, 4, 23));
            }
        });
    }

    private void start(int featureLevel) {
        directory = TestDirectory.open(scratch.resolve("source"));
        directory.markFeatureLevel(featureLevel);
        state = LmdbState.open(directory, options, LIMITS);
        sample = new SampleState(state);
    }

    /** Closes the state for {@code action}, and opens it again. */
    private void withFile(Consumer<LmdbEnv> action) {
        state.close();
        try (LmdbEnv env = LmdbEnv.open(directory.stateFile(), options.stateMapBytes())) {
            action.accept(env);
        }
        state = LmdbState.open(directory, options, LIMITS);
        sample.reopen(state);
    }

    private List<Long> storedIds() {
        List<Long> ids = new ArrayList<>();
        withFile(env -> {
            var table = env.table(LargeValues.TABLE_NAME);
            try (Txn<ByteBuffer> txn = env.read();
                    Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                while (cursor.next()) {
                    ids.add(cursor.key().getLong(0));
                }
            }
        });
        return ids;
    }

    private long lastCommit() {
        long[] id = new long[1];
        withFile(env -> {
            try (Txn<ByteBuffer> txn = env.read()) {
                id[0] = txn.id();
            }
        });
        return id[0];
    }

    private long largeZnodes() {
        return sample.data.values().stream()
                .filter(text -> text.length() >= Node.LARGE_DATA_BYTES)
                .count();
    }

    private String large() {
        return "large " + ++version + ".".repeat(Node.LARGE_DATA_BYTES);
    }

    private void create(String path, String text) {
        sample.data.put(path, text);
        sample.create(path, text);
    }

    private void setMany() {
        for (int child = 0; child < SampleState.CHILDREN; child++) {
            sample.set(SampleState.childPath(0, child), large());
        }
    }

    private void assertHoldsTheSample(StateBase base) {
        sample.data.forEach((path, text) -> assertEquals(text, new String(base.find(path).data, UTF_8), path));
    }

    private static void assertDamaged(Runnable action) {
        assertTrue(assertThrows(DataDirectoryException.class, action::run).isDamage());
    }
}
