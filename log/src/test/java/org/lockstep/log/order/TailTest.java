package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.SMALL;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.openLog;
import static org.lockstep.log.Fixtures.slot;
import static org.lockstep.log.Fixtures.slots;
import static org.lockstep.log.Fixtures.slotsAfter;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Fixtures;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/** The tail's files, as kills, power cuts and flipped bits leave them. */
class TailTest {
    private static final int PAGE_BYTES = 4096;

    @TempDir
    Path scratch;

    private LogDirectory open(Path dir) {
        return LogDirectory.open(dir, SMALL, "boot-a");
    }

    private static Path tail(Path dir, int number) {
        return dir.resolve("lockstep-3").resolve("tail." + number);
    }

    /** What is found there. */
    private List<Slot> found(Path dir, FsyncPolicy policy) {
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, policy)) {
            return slotsAfter(log, Position.START);
        }
    }

    private Path write(String name, FsyncPolicy policy, List<Slot> slots) {
        Path dir = scratch.resolve(name);
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, policy)) {
            for (Slot slot : slots) {
                log.secure(List.of(slot));
                log.sync();
            }
        }
        return dir;
    }

    /** A copy of a directory, as another disk with the same content. */
    private Path copy(Path dir, String name) throws IOException {
        Path to = Files.createDirectories(scratch.resolve(name).resolve("lockstep-3"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir.resolve("lockstep-3"))) {
            for (Path file : files) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return to.getParent();
    }

    /** Everything that was flushed is there whichever page of the last record the power has torn; that record need not be. */
    @Tag("slow")
    @Test
    void aTornLastRecordIsDroppedAndNothingElse() throws IOException {
        List<Slot> all = slots(1, 0, 8, 700);
        Path dir = write("torn", FsyncPolicy.DURABLE, all);
        Random random = new Random(5);
        for (int i = 0; i < 30; i++) {
            Path torn = copy(dir, "torn" + i);
            byte[] bytes = Files.readAllBytes(tail(torn, 0));
            int from = 7 * PAGE_BYTES + random.nextInt(600);
            Arrays.fill(bytes, from, from + 1 + random.nextInt(100), (byte) i);
            Files.write(tail(torn, 0), bytes);
            LmdbLogTest.assertSame(all.subList(0, 7), found(torn, FsyncPolicy.DURABLE));
        }
        LmdbLogTest.assertSame(all, found(dir, FsyncPolicy.DURABLE));
    }

    /** Slots are never missing in front of others that are there, and never another's bytes; each is of a sender of its own. */
    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    @Tag("slow")
    void aFlippedBitIsDetectedOrHarmlessOrInTheLastRecord(FsyncPolicy policy) throws IOException {
        List<Slot> all = new ArrayList<>();
        for (int rank = 0; rank < 12; rank++) {
            all.add(slot(new Position(1, 0, rank), 300));
        }
        Path dir = write("flip", policy, all);
        Random random = new Random(9);
        int detected = 0;
        int used = 12 * (policy.isLazy() ? 360 : PAGE_BYTES);
        for (int i = 0; i < 300; i++) {
            Path flipped = copy(dir, "flipped");
            byte[] bytes = Files.readAllBytes(tail(flipped, 0));
            int record = random.nextInt(11);
            int offset = policy.isLazy() ? random.nextInt(used - 360) : record * PAGE_BYTES + random.nextInt(360);
            bytes[offset] ^= (byte) (1 << random.nextInt(8));
            Files.write(tail(flipped, 0), bytes);
            try {
                List<Slot> found = found(flipped, policy);
                boolean discarded = policy.isLazy() && found.isEmpty(); // never fsynced, so this looks like a lost page
                LmdbLogTest.assertSame(discarded ? List.of() : all, found);
                detected += discarded ? 1 : 0;
            } catch (LogDamagedException e) {
                assertTrue(e.getMessage().contains("tail.0") && !e.getMessage().contains("\n"), e.getMessage());
                detected++;
            }
        }
        assertTrue(detected > 200, "detected " + detected);
    }

    /** Both files are written over many times, with what was there before behind what is new. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void oldRecordsBehindNewOnesAreNotTaken(FsyncPolicy policy) {
        Path dir = scratch.resolve("many");
        Random random = new Random(3);
        List<Slot> expected = new ArrayList<>();
        int[] next = new int[2];
        for (int life = 0; life < 12; life++) {
            try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, policy)) {
                for (int i = random.nextInt(60); i >= 0; i--) {
                    List<Slot> together = new ArrayList<>();
                    for (int rank = 0; rank < 2; rank++) {
                        for (int count = random.nextInt(4); count > 0; count--) {
                            next[rank] += 1 + random.nextInt(2);
                            together.add(slot(new Position(3, next[rank], rank), random.nextInt(2500)));
                        }
                    }
                    together.sort((a, b) -> a.position().compareTo(b.position()));
                    expected.addAll(together);
                    log.secure(together);
                    if (policy.isLazy() && i % 40 == 20) {
                        log.flushAll();
                    }
                }
            }
            expected.sort((a, b) -> a.position().compareTo(b.position()));
            LmdbLogTest.assertSame(expected, found(dir, policy));
        }
        assertTrue(expected.size() > 500, "only " + expected.size());
    }

    @Test
    void changesOfPolicyKeepEverythingAndARebootTakesOnlyWhatWasNotFlushed() {
        Path dir = scratch.resolve("changes");
        FsyncPolicy[] policies = {FsyncPolicy.DURABLE, FsyncPolicy.NO_SYNC, FsyncPolicy.DURABLE, FsyncPolicy.WRITE_BARRIER};
        List<Slot> all = slots(1, 0, 40, 200);
        for (int i = 0; i < policies.length; i++) {
            try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, policies[i])) {
                all.subList(10 * i, 10 * i + 10).forEach(slot -> log.secure(List.of(slot)));
            }
        }
        try (LogDirectory directory = LogDirectory.open(dir, SMALL, "boot-b");
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertTrue(log.tailDiscarded());
            assertEquals(at(1, 29), log.last());
            log.secure(List.of(slot(at(2, 0), 5)));
        }
        try (LogDirectory directory = LogDirectory.open(dir, SMALL, "boot-c");
                LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            assertFalse(log.tailDiscarded());
            assertEquals(at(2, 0), log.last());
        }
    }

    /** A slot that names one before it that is nowhere is not taken for the next. */
    @Test
    void anEmptiedFileIsNoticed() throws IOException {
        Path dir = write("both", FsyncPolicy.NO_SYNC, slots(1, 0, 100, 1500));
        write("both", FsyncPolicy.NO_SYNC, slots(1, 100, 200, 1500));
        assertEquals(200, found(copy(dir, "whole"), FsyncPolicy.NO_SYNC).size());
        Files.write(tail(dir, 0), new byte[0]);
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            assertTrue(log.tailDiscarded());
            assertEquals(List.of(), slotsAfter(log, Position.START));
        }
    }

    /** The volume has lost a page that was never fsynced, and the boot id is the same. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLostPageLeavesAPrefixOfTheLog(int members) throws IOException {
        Path dir = scratch.resolve("hole");
        List<Slot> all = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            all.add(slot(new Position(1, i, i % members), PAGE_BYTES / 2 - 56)); // two records to a page
        }
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            ViewRecord view = Views.view(1, members, null);
            log.install(view, view.members().get(0), Effect.Base.EMPTY, view.trim());
            all.forEach(slot -> log.secure(List.of(slot)));
            log.flush(1, Order.of(all.get(4).position()));
        }
        byte[] bytes = Files.readAllBytes(tail(dir, 0));
        Arrays.fill(bytes, 5 * PAGE_BYTES, 6 * PAGE_BYTES, (byte) 0);
        Files.write(tail(dir, 0), bytes);
        for (int start = 0; start < 2; start++) {
            try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
                // With several senders, what is left may lack a slot between two others.
                assertEquals(all.get(members == 1 ? 9 : 4).position(), log.last());
                assertEquals(members == 1 ? Kept.ALL : Kept.STABLE, log.recovered().kept());
            }
        }
    }

    /** Under durable, records that were waiting for an fsync were not acknowledged; losing one of them is no damage. */
    @Test
    void aLostPageBehindTheLastFsyncDoesNotStopTheStart() throws IOException {
        List<Slot> all = slots(1, 0, 6, 100);
        Path dir = scratch.resolve("unsynced");
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            ViewRecord view = Views.view(1, 1, null);
            log.install(view, view.members().get(0), Effect.Base.EMPTY, view.trim());
            log.secure(all.subList(0, 3));
            log.sync();
            all.subList(3, 6).forEach(slot -> log.secure(List.of(slot)));
        }
        byte[] bytes = Files.readAllBytes(tail(dir, 0));
        Arrays.fill(bytes, PAGE_BYTES, 2 * PAGE_BYTES, (byte) 0);
        Files.write(tail(dir, 0), bytes);
        try (LogDirectory directory = open(dir); LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertEquals(all.get(2).position(), log.last());
            assertEquals(Kept.FLUSHED, log.recovered().kept());
        }
    }

    /** It has forgotten a view, and what it had promised since. */
    @Test
    void anOlderCopyOfTheMainLogIsDamage() throws IOException {
        Path dir = scratch.resolve("older");
        Path copy = scratch.resolve("log.mdb");
        for (long viewId = 1; viewId <= 2; viewId++) {
            try (LogDirectory directory = open(dir);
                    LmdbLog log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, SMALL, new MetricRegistry())) {
                ViewRecord view = Views.view(viewId, 1, viewId == 1 ? null : Trim.of(new long[] {2}));
                log.install(view, view.members().get(0), viewId == 1 ? Effect.Base.EMPTY : Effect.Base.LOG, view.trim());
                log.secure(slots(viewId, 0, 3, 100));
            }
            if (viewId == 1) {
                Files.copy(dir.resolve("lockstep-3/log.mdb"), copy);
            }
        }
        Files.copy(copy, dir.resolve("lockstep-3/log.mdb"), StandardCopyOption.REPLACE_EXISTING);
        try (LogDirectory directory = open(dir)) {
            DataDirectoryException e = assertThrows(DataDirectoryException.class,
                    () -> LmdbLog.openMember(directory, FsyncPolicy.DURABLE, SMALL, new MetricRegistry()));
            assertTrue(e.getMessage().contains("it is an older copy"), e.getMessage());
        }
    }

    /** Leftovers of the later view then look like records behind a damaged one, which would let the disk keep its vote. */
    @ParameterizedTest
    @ValueSource(ints = {40, 47, 53, 61})
    void anOlderCopyOfTheMainLogIsFoundInFilesThatWereReused(int slots) throws IOException {
        Path copy = scratch.resolve("log.mdb");
        Random random = new Random(slots);
        try (LogDirectory directory = open(scratch.resolve("older"))) {
            try (LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
                Fixtures.installFirstView(log);
                Files.copy(directory.logFile(), copy);
                ViewRecord view = Views.view(2, 1, Trim.nothing(1));
                log.install(view, view.members().get(0), Effect.Base.LOG, view.trim());
                for (int i = 0; i < slots; i++) {
                    log.secure(List.of(slot(at(2, i), random.nextInt(20_000))));
                    log.sync();
                    log.foldAll();
                }
            }
            Files.copy(copy, directory.logFile(), StandardCopyOption.REPLACE_EXISTING);
            DataDirectoryException e = assertThrows(DataDirectoryException.class,
                    () -> LmdbLog.openMember(directory, FsyncPolicy.DURABLE, SMALL, new MetricRegistry()));
            assertTrue(e.getMessage().contains("it is an older copy"), e.getMessage());
        }
    }

    /** Files of another directory hold nothing that this one would take. */
    @Test
    void recordsOfAnotherDiskAreNotTaken() throws IOException {
        Path one = write("one", FsyncPolicy.DURABLE, slots(1, 0, 3, 100));
        Path other = write("other", FsyncPolicy.DURABLE, slots(1, 0, 9, 100));
        Files.copy(tail(other, 0), tail(one, 0), StandardCopyOption.REPLACE_EXISTING);
        assertEquals(List.of(), found(one, FsyncPolicy.DURABLE));
    }

    /** While some are folded on a thread of their own others are secured, and all are found, in order. */
    @Test
    void slotsAreSecuredWhileOthersAreFolded() {
        Path dir = scratch.resolve("fold");
        StorageOptions options = new StorageOptions(64 << 20, 64 << 10, 1 << 16);
        List<Slot> all = slots(1, 0, 3000, 400);
        try (LogDirectory directory = LogDirectory.open(dir, options);
                LmdbLog log = LmdbLog.open(directory, FsyncPolicy.DURABLE, options, new MetricRegistry())) {
            for (int i = 0; i < all.size(); i += 3) {
                log.secure(all.subList(i, i + 3));
                assertEquals(all.get(i + 2).position(), log.last());
            }
        }
        List<Slot> found = new ArrayList<>();
        try (LogDirectory directory = LogDirectory.open(dir, options);
                LmdbLog log = LmdbLog.open(directory, FsyncPolicy.DURABLE, options, new MetricRegistry())) {
            found.addAll(slotsAfter(log, Position.START));
        }
        LmdbLogTest.assertSame(all, found);
    }

    /**
     * The disk of a lazy policy was slow: a start takes only a part of what waits into the heap, and loses nothing of it if it is
     * killed.
     */
    @Test
    void aLongTailGoesOnToTheMainLogWhileItIsRead() {
        List<Slot> all = slots(1, 0, 20, 1 << 20);
        Path dir = write("long", FsyncPolicy.NO_SYNC, all);
        MetricRegistry registry = new MetricRegistry();
        for (int start = 0; start < 2; start++) {
            try (LogDirectory directory = open(dir);
                    LmdbLog log = LmdbLog.open(directory, FsyncPolicy.NO_SYNC, SMALL, registry)) {
                LmdbLogTest.assertSame(all, slotsAfter(log, Position.START));
                long waiting = (Long) registry.getGauges().get("log.tail.slots").getValue();
                assertTrue(waiting < 8, waiting + " slots are on the heap");
                log.secure(slots(1, 20 + start, 21 + start, 10));
                all.addAll(slots(1, 20 + start, 21 + start, 10));
            }
        }
    }

    @Test
    void aLogThatFailedTakesNothingMore() {
        Path dir = scratch.resolve("failed");
        LogDirectory directory = open(dir);
        LmdbLog log = openLog(directory, FsyncPolicy.DURABLE);
        log.secure(slots(1, 0, 1, 10));
        Thread.currentThread().interrupt(); // closes the file under the write
        LogFailedException failure = assertThrows(LogFailedException.class, () -> log.secure(slots(1, 1, 2, 10)));
        assertTrue(Thread.interrupted());
        assertTrue(failure.getMessage().contains("tail.0"), failure.getMessage());
        assertEquals(failure.getMessage(), assertThrows(LogFailedException.class, () -> log.secure(slots(1, 2, 3, 10))).getMessage());
        assertEquals(failure.getMessage(), assertThrows(LogFailedException.class, log::sync).getMessage());
        log.close();
        directory.close();
        assertEquals(List.of(at(1, 0)), found(dir, FsyncPolicy.DURABLE).stream().map(Slot::position).toList());
    }
}
