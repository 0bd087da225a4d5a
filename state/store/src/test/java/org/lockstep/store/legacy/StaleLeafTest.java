package org.lockstep.store.legacy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.MetaPages;
import org.lockstep.store.DamagedLengths;
import org.lockstep.store.StoreFixtures;
import org.lockstep.store.TestDirectory;

/** Damage under an open state that leaves every checksum valid. */
class StaleLeafTest {
    private static final String PATH = SampleState.childPath(7, 50);
    private static final int FLAGS = 10;
    private static final int INDEX_END = 12;
    private static final int INDEX = 16;
    private static final int BRANCH = 1;

    @TempDir
    Path dataDir;

    @AutoClose
    private LmdbState state;

    private TestDirectory directory;
    private SampleState sample;
    private ByteBuffer file;
    private int pageBytes;
    private int oldLeaf;
    private int leaf;

    @BeforeEach
    void updateOneLeafTwice() throws IOException {
        directory = TestDirectory.open(dataDir);
        state = LmdbState.open(directory, StoreFixtures.SMALL);
        sample = new SampleState(state);
        for (int version = 8; version <= 9; version++) {
            sample.set(PATH, version);
            sample.checkpoint();
        }
        pageBytes = MetaPages.read(directory.stateFile()).pageBytes;
        file = ByteBuffer.wrap(Files.readAllBytes(directory.stateFile())).order(ByteOrder.nativeOrder());
        String text = new String(file.array(), ISO_8859_1);
        oldLeaf = text.indexOf(SampleState.text(PATH, 8)) / pageBytes;
        leaf = text.indexOf(SampleState.text(PATH, 9)) / pageBytes;
    }

    @Test
    void anOlderCopyOfALeafIsNeverServed() throws IOException {
        redirectBranches(oldLeaf);
        assertDamage(() -> state.find(PATH));
        assertDamage(() -> state.find(PATH + "-absent"));
        assertDamage(() -> state.forEachChild(SampleState.parentPath(7), name -> {}));
    }

    @Test
    void aCheckpointThatUpdatesAnOlderCopyFails() throws IOException {
        redirectBranches(oldLeaf);
        sample.set(PATH, 10);
        assertDamage(sample::checkpoint);
    }

    @Test
    void anotherLeafInItsPlaceHidesNothing() throws IOException {
        redirectBranches(firstChildOfBranchAbove());
        assertNothingIsHidden();
    }

    @Test
    void aShortenedIndexHidesNothing() throws IOException {
        int end = leaf * pageBytes + INDEX_END;
        file.putShort(end, (short) (file.getShort(end) - 2 * Short.BYTES));
        store();
        assertNothingIsHidden();
    }

    @Test
    void anEntryListedTwiceHidesNothing() throws IOException {
        int index = leaf * pageBytes + INDEX;
        file.putShort(index + 3 * Short.BYTES, file.getShort(index + 2 * Short.BYTES));
        store();
        assertNothingIsHidden();
    }

    @Test
    void aReadThatMeetsAnImpossibleLengthReportsDamage() throws IOException {
        DamagedLengths.enlargeAround(directory.stateFile(), StoreFixtures.utf8(SampleState.text(PATH, 9)));
        assertDamage(() -> state.find(PATH));
        assertTrue(state.health().isDamaged());
    }

    /** If there are large values, a checkpoint reads each znode before it replaces it. */
    @Test
    void aCheckpointThatMeetsAnImpossibleLengthReportsDamage() throws IOException {
        directory.markFeatureLevel(SharedSettings.LEVEL_REPLICATED);
        sample.create("/large", "large value ".repeat(10_000));
        sample.checkpoint();
        sample.set(PATH, 10);
        DamagedLengths.enlargeAround(directory.stateFile(), StoreFixtures.utf8(SampleState.text(PATH, 9)));
        assertDamage(sample::checkpoint);
    }

    /** LMDB cannot be closed while a transaction is open. */
    @Test
    void anExportThatMeetsDamageLeavesNoTransactionOpen() throws IOException {
        DamagedLengths.enlargeAround(directory.stateFile(), LmdbState.MARK);
        assertDamage(() -> state.export(1 << 20, Long.MAX_VALUE));
        state.close();
    }

    /** The right page has its own older content, as after a write that the disk has lost. */
    @Test
    void aLostWriteIsFoundByTheContentDigest() throws IOException {
        sample.create("/" + "long name ".repeat(100), "large value ".repeat(10_000));
        sample.checkpoint();
        assertFalse(state.check(Long.MAX_VALUE, () -> true).mismatch());
        byte[] old = Arrays.copyOfRange(file.array(), oldLeaf * pageBytes, (oldLeaf + 1) * pageBytes);
        try (RandomAccessFile out = new RandomAccessFile(directory.stateFile().toFile(), "rw")) {
            out.seek((long) leaf * pageBytes + Long.BYTES);
            out.write(old, Long.BYTES, pageBytes - Long.BYTES);
        }
        assertTrue(state.check(Long.MAX_VALUE, () -> true).mismatch());
        assertDamage(state::check);
    }

    private void assertNothingIsHidden() {
        for (String path : sample.data.keySet()) {
            try {
                assertNotNull(state.find(path), path);
            } catch (DataDirectoryException e) {
                assertTrue(e.isDamage(), e.getMessage());
            }
        }
        assertTrue(state.health().isDamaged());
    }

    private static void assertDamage(Executable action) {
        assertTrue(assertThrows(DataDirectoryException.class, action).isDamage());
    }

    /** Makes every branch entry that refers to the leaf refer to {@code target}. */
    private void redirectBranches(int target) throws IOException {
        for (int entry = entryForLeaf(); entry >= 0; entry = entryForLeaf()) {
            file.putInt(entry, target);
        }
        store();
    }

    private int firstChildOfBranchAbove() {
        int page = entryForLeaf() / pageBytes * pageBytes;
        int first = file.getInt(page + file.getShort(page + INDEX));
        return first != leaf ? first : file.getInt(page + file.getShort(page + INDEX + 2 * Short.BYTES));
    }

    private int entryForLeaf() {
        for (int page = 0; page < file.limit(); page += pageBytes) {
            int end = file.getShort(page + FLAGS) == BRANCH ? file.getShort(page + INDEX_END) : 0;
            for (int at = INDEX; at < end; at += Short.BYTES) {
                int entry = page + file.getShort(page + at);
                if (file.getInt(entry) == leaf) {
                    return entry;
                }
            }
        }
        return -1;
    }

    private void store() throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(directory.stateFile().toFile(), "rw")) {
            out.write(file.array());
        }
    }
}
