package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.store.StoreFixtures.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.common.StateTransferException;

/** The state in tables: reads, merges, copies, and disk space. */
class TablesTest {
    @TempDir
    Path temp;

    @AutoClose
    private TinyStore tiny;

    private final ModelState model = new ModelState();
    private final Random random = new Random(1);

    @BeforeEach
    void open() throws IOException {
        tiny = new TinyStore(temp.resolve("state"));
    }

    private void fill(int checkpoints) {
        for (int i = 0; i < checkpoints; i++) {
            tiny.store.write(model.change(random, 60, 10));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void matchesAModelAtEveryStageOfItsMerges(int seed) throws IOException {
        random.setSeed(seed);
        long merges = 0;
        for (int round = 0; round < 150; round++) {
            int deletePercent = round / 25 % 3 == 2 ? 95 : 15;
            tiny.store.writeWithoutMerging(
                    model.change(random, 1 + random.nextInt(round % 2 == 0 ? 10 : 150), deletePercent));
            for (int steps = random.nextInt(4 * seed); steps > 0 && tiny.store.isMergeDue(); steps--) {
                tiny.store.mergeStep();
            }
            if (random.nextInt(25) == 0) {
                merges += tiny.gauge("state.merges");
                tiny.reopen();
            }
            assertArrayEquals(model.mark(), tiny.store.mark());
            model.verify(tiny.store);
        }
        tiny.settle();
        tiny.store.check();
        assertTrue(merges + tiny.gauge("state.merges") > 0);
        assertEquals(tiny.fileBytes(), tiny.store.usedBytes());
    }

    @Test
    void everyWriteAfterAFailureReportsItsCause() {
        Thread.currentThread().interrupt(); // closes the file under the write
        LogFailedException first = assertThrows(LogFailedException.class, () -> fill(1));
        assertTrue(Thread.interrupted());
        LogFailedException later = assertThrows(LogFailedException.class, () -> fill(1));
        assertTrue(later.getMessage().endsWith(first.getMessage()), later::getMessage);
    }

    @Tag("slow")
    @Test
    void aSnapshotOutlivesTheMergesThatReplaceItsFiles() throws IOException {
        fill(20);
        ModelState old = model.copy();
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            fill(20);
            old.verify(snapshot);
            assertArrayEquals(old.mark(), snapshot.mark());
            assertTrue(tiny.files().size() > tiny.gauge("state.files"));
        }
        tiny.settle();
        assertEquals(tiny.gauge("state.files"), tiny.files().size());
    }

    @Test
    void readersThatKeepTooMuchAreAbortedWithoutAnAlarm() {
        fill(20);
        try (StateSnapshot snapshot = tiny.store.snapshot(1000);
                OutgoingState export = tiny.store.export(1000, 1000)) {
            fill(20);
            assertThrows(IllegalStateException.class, () -> snapshot.find("/a"));
            assertThrows(StateTransferException.class, export::next);
        }
        assertFalse(tiny.store.health().isDamaged());
    }

    @Tag("slow")
    @Test
    void aReaderGivesWayWhenTheDiskFillsAfterItBegan() throws IOException {
        MapCheckpoint values = new MapCheckpoint("values");
        MapCheckpoint deletion = new MapCheckpoint("deletion");
        for (int i = 0; i < 20; i++) {
            values.node("/n" + i, node(i, new byte[Node.LARGE_DATA_BYTES]));
            deletion.node("/n" + i, null);
        }
        tiny.store.write(values);
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            tiny.store.write(deletion);
            assertEquals(Node.LARGE_DATA_BYTES, snapshot.find("/n0").dataLength());
            tiny.setFreeBytes(10L * Node.LARGE_DATA_BYTES);
            tiny.settle();
            assertEquals(List.of(), valueFiles());
            assertThrows(IllegalStateException.class, () -> snapshot.find("/n0"));
        }
        assertFalse(tiny.store.health().isDamaged());
    }

    @Test
    void anInterruptedReaderDoesNotCloseTheFilesForOthers() {
        fill(10);
        Thread.currentThread().interrupt();
        model.verify(tiny.store);
        assertTrue(Thread.interrupted());
        fill(5);
        model.verify(tiny.store);
    }

    @Test
    void aCopyReplacesTheStateAndItsFiles() throws IOException {
        try (TinyStore copy = new TinyStore(temp.resolve("copy"))) {
            for (int round = 0; round < 2; round++) {
                fill(15);
                copy.copyFrom(tiny.store);
                model.verify(copy.store);
                copy.store.check();
                assertArrayEquals(model.mark(), copy.store.mark());
                assertEquals(copy.gauge("state.files"), copy.files().size());
            }
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, 5 << 20})
    void deletesGiveTheDiskBack(long freeBytes) throws IOException {
        fill(40);
        assertTrue(tiny.fileBytes() > 300_000);
        tiny.setFreeBytes(freeBytes);
        tiny.store.write(model.deleteAll());
        model.verify(tiny.store);
        assertTrue(tiny.fileBytes() < 2000, tiny.fileBytes() + " bytes");
    }

    @Tag("slow")
    @Test
    void mergesWaitForSpaceWithoutSlowingWriters() {
        fill(20);
        tiny.store.writeWithoutMerging(model.change(random, 600, 0));
        tiny.store.writeWithoutMerging(model.change(random, 600, 0));
        tiny.store.mergeStep();
        tiny.setFreeBytes(1 << 20);
        fill(5);
        assertTrue(tiny.gauge("state.merge.backlog.bytes") > TinyStore.LIMITS.runBytes());
        assertEquals(0, tiny.store.mergeBacklog());
        model.verify(tiny.store);

        long merges = tiny.gauge("state.merges");
        tiny.setFreeBytes(Long.MAX_VALUE);
        tiny.clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        tiny.settle();
        assertTrue(tiny.gauge("state.merges") > merges);
        model.verify(tiny.store);
    }

    @Test
    void writersAreSlowedOnlyWhileMergesAreBehind() {
        fill(20);
        for (int i = 0; i < 40 && tiny.store.mergeBacklog() == 0; i++) {
            tiny.store.writeWithoutMerging(model.change(random, 300, 0));
            tiny.store.mergeStep();
        }
        assertTrue(tiny.store.mergeBacklog() > 0);
        tiny.settle();
        assertEquals(0, tiny.store.mergeBacklog());
    }

    @Test
    void mergesDoNotRewriteLargeValues() throws IOException {
        tiny.store.write(new MapCheckpoint("large").node("/large", node(1, new byte[300_000])));
        List<Path> values = valueFiles();
        for (int i = 0; i < 30; i++) {
            tiny.store.write(new MapCheckpoint("m" + i).node("/n" + i, node(1, new byte[4000])));
        }
        assertTrue(tiny.gauge("state.merges") > 1);
        assertEquals(1, values.size());
        assertEquals(values, valueFiles());
    }

    @Test
    void valueFilesStayFewAndMostlyInUse() throws IOException {
        MapCheckpoint deletion = new MapCheckpoint("deletion");
        for (int i = 0; i < 60; i++) {
            tiny.store.write(new MapCheckpoint("m" + i).node("/n" + i, node(i, new byte[Node.LARGE_DATA_BYTES])));
            if (i % 10 != 0) {
                deletion.node("/n" + i, null);
            }
        }
        assertTrue(valueFiles().size() < 25, valueFiles().toString());
        tiny.store.write(deletion);
        assertTrue(tiny.fileBytes() < 2 * 6 * Node.LARGE_DATA_BYTES + 10_000, tiny.fileBytes() + " bytes");
        assertEquals(30, tiny.store.find("/n30").version);
        tiny.store.check();
    }

    /** One value file. */
    private void writeLargeValues(String prefix, int count) {
        MapCheckpoint values = new MapCheckpoint("values");
        for (int i = 0; i < count; i++) {
            values.node(prefix + i, node(i, new byte[Node.LARGE_DATA_BYTES]));
        }
        tiny.store.write(values);
    }

    private void deleteValues(int count) {
        MapCheckpoint deletion = new MapCheckpoint("deletion");
        for (int i = 0; i < count; i++) {
            deletion.node("/n" + i, null);
        }
        tiny.store.write(deletion);
    }

    @Test
    void onALowDiskAFewDeletedValuesGiveTheirSpaceBack() throws IOException {
        writeLargeValues("/n", 100);
        deleteValues(8);
        assertTrue(tiny.fileBytes() > 100 * Node.LARGE_DATA_BYTES);
        assertTrue(tiny.setFreeBytes(9 << 20).isLow());
        tiny.settle();
        assertTrue(tiny.fileBytes() < 93 * Node.LARGE_DATA_BYTES, tiny.fileBytes() + " bytes");
    }

    @Test
    void cleaningWaitsForACopyUnlessItWouldEndTheShortage() throws IOException {
        writeLargeValues("/n", 100);
        deleteValues(20);
        List<Path> before = valueFiles();
        try (StateSnapshot snapshot = tiny.store.snapshot(Long.MAX_VALUE)) {
            assertTrue(tiny.setFreeBytes(12 << 20).isLow());
            tiny.settle();
            assertEquals(before, valueFiles());
            assertEquals(99, snapshot.find("/n99").version);

            assertTrue(tiny.setFreeBytes(33 << 19).isLow());
            tiny.settle();
            assertFalse(valueFiles().containsAll(before));
            assertThrows(IllegalStateException.class, () -> snapshot.find("/n99"));
        }
    }

    @Test
    void longKeysAreNotTakenForObsoleteValues() throws IOException {
        writeLargeValues("/" + "k".repeat(450), 200);
        List<Path> before = valueFiles();
        assertEquals(1, before.size());
        // Nearly all of the space is claimed, so hardly any obsolete data is tolerated.
        long freeBytes = tiny.setFreeBytes(Long.MAX_VALUE).claimedBytes() + 100_000;
        tiny.setFreeBytes(freeBytes);
        tiny.settle();
        assertEquals(before, valueFiles());
        assertTrue(tiny.setFreeBytes(freeBytes).usage().obsoleteBytes() < Node.LARGE_DATA_BYTES);
    }

    @Test
    void claimsTheSpaceThatASweepNeedsForNewZnodes() {
        tiny.store.writeWithoutMerging(new MapCheckpoint("new").node("/a", node(1, new byte[50_000])));
        long claimedBytes = tiny.setFreeBytes(Long.MAX_VALUE).claimedBytes();
        tiny.settle();
        assertTrue(tiny.setFreeBytes(Long.MAX_VALUE).claimedBytes() < claimedBytes - 50_000);
    }

    @Test
    void claimsTheSpaceToRewriteTheLargestZnodesButNoMoreThanAreChanged() {
        MapCheckpoint parents = new MapCheckpoint("parents");
        for (int i = 0; i < 200; i++) {
            parents.node("/n" + i, node(i, new byte[i < 10 ? 60_000 : 3000]));
        }
        parents.entry(StateBase.Table.META, "not a znode", new byte[200_000]);
        tiny.store.write(parents);

        long tenLargest = tiny.store.copiedBytes(10);
        assertTrue(tenLargest > 600_000 && tenLargest < 640_000, tenLargest + " bytes");
        long twentyLargest = tiny.store.copiedBytes(20);
        assertTrue(twentyLargest > tenLargest + 30_000 && twentyLargest < tenLargest + 50_000);
        assertTrue(tiny.store.copiedBytes(1_000_000) <= tiny.store.usedBytes());

        tiny.setFreeBytes(2 * twentyLargest + 100);
        assertEquals(20, tiny.store.maxChanges(20));
    }

    @Tag("slow")
    @Test
    void everyServerMayAdmitABatchOfDeletesAtOnce() {
        MapCheckpoint parents = new MapCheckpoint("parents");
        for (int i = 0; i < 5000; i++) {
            parents.node("/n" + i, node(i, new byte[3000]));
        }
        tiny.store.write(parents);

        long alone = tiny.setFreeBytes(24 << 20).claimedBytes();
        long changesAlone = tiny.store.maxChanges(1);
        long ofThree = tiny.store
                .updateDiskSpace(24 << 20, 24 << 20, TinyStore.RESERVE_BYTES, 0, 3)
                .claimedBytes();

        assertTrue(ofThree - alone >= 2 * StateBase.ALWAYS_ALLOWED_CHANGES * 3000L, alone + " and " + ofThree);
        assertTrue(3 * tiny.store.maxChanges(1) <= changesAlone);
    }

    private List<Path> valueFiles() throws IOException {
        return tiny.files().stream()
                .filter(file -> file.toString().endsWith(".values"))
                .toList();
    }

    @Test
    void aZnodeThatWasNeverStoredLeavesNoDeletionMark() {
        tiny.store.write(new MapCheckpoint("lock").node("/lock/1", null));
        assertEquals(0, tiny.store.unmergedEntries());
    }

    @Test
    void aListingPausesAmongManyDeletionMarks() {
        MapCheckpoint items = new MapCheckpoint("items").node("/queue/last", node(1, null));
        MapCheckpoint consumed = new MapCheckpoint("consumed");
        for (int i = 0; i < 5000; i++) {
            items.node("/queue/" + i, node(1, null));
            consumed.node("/queue/" + i, null);
        }
        tiny.store.writeWithoutMerging(items);
        tiny.store.writeWithoutMerging(consumed);
        List<String> names = new ArrayList<>();
        String next = tiny.store.someChildren("/queue", null, names::add);
        assertEquals(List.of(), names);
        assertNull(tiny.store.someChildren("/queue", next, names::add));
        assertEquals(List.of("last"), names);
    }

    @Test
    void dataThatShrinksGivesTheDiskBack() throws IOException {
        tiny.store.write(new MapCheckpoint("full").node("/a", node(1, new byte[50_000])));
        tiny.store.write(new MapCheckpoint("emptied").node("/a", node(2, new byte[0])));
        assertTrue(tiny.fileBytes() < 1000);
    }

    @Test
    void listingsThatSkipManyDeletionMarksGetThemMerged() {
        MapCheckpoint items = new MapCheckpoint("items");
        MapCheckpoint consumed = new MapCheckpoint("consumed");
        for (int i = 0; i < 200; i++) {
            items.node("/queue/" + i, node(1, null)).node("/other/" + i, node(1, new byte[1000]));
            consumed.node("/queue/" + i, null);
        }
        tiny.store.write(items);
        tiny.store.write(consumed);
        assertEquals(200, tiny.store.unmergedEntries());
        for (int i = 0; i < 500; i++) {
            assertNull(tiny.store.someChildren("/queue", null, name -> false));
        }
        long bytes = tiny.store.usedBytes();
        tiny.settle();
        assertTrue(tiny.store.usedBytes() < bytes - 10_000);
    }
}
