package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.slot;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Fixtures;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/** Large slots stay in the file to which they were first written. */
@Tag("slow")
class SegmentsTest implements TailMedium {
    private static final int SEGMENT_BYTES = 512 << 10;
    private static final int LARGE = 60_000;
    private static final int SMALL = 200;
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 20, 64 << 10, 0, SEGMENT_BYTES);

    @TempDir
    Path dataDir;

    private final List<Slot> written = new ArrayList<>();
    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile Position deleted = Position.START;
    private MetricRegistry metrics;
    private ExecutorService foldThread;
    private LogDirectory directory;
    private LmdbLog log;
    private int next;

    @Override
    public FileChannel open(Path file) throws IOException {
        return MACHINE.open(file);
    }

    @Override
    public ExecutorService newFoldThread() {
        foldThread = Executors.newSingleThreadExecutor();
        return foldThread;
    }

    @Override
    public long usableBytes(Path logDirectory) {
        return usableBytes;
    }

    @AfterEach
    void close() {
        log.close();
        directory.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void largeSlotsAreNotCopiedIntoLmdb(int members) throws Exception {
        start(Views.atLevel2(Views.view(1, members, null), FsyncPolicy.DURABLE));
        append(100, LARGE);
        assertTrue(log.hasRoomForLargeWrites());
        assertTrue(Files.size(directory.logFile()) < 10 * LARGE, Files.size(directory.logFile()) + " bytes");
        assertTrue((long) metrics.getGauges().get("log.used.bytes").getValue() > 90 * LARGE);
        assertWhole();
        restart();
        assertWhole();
    }

    @Test
    void aLazyPolicyHasNoSegments() throws Exception {
        start(Views.atLevel2(Views.view(1, 1, null), FsyncPolicy.WRITE_BARRIER));
        assertNoSegmentsAreUsed();
    }

    @Test
    void aNearlyFullDiskHasNoSegments() throws Exception {
        usableBytes = 10L * SEGMENT_BYTES;
        start();
        assertNoSegmentsAreUsed();
    }

    private void assertNoSegmentsAreUsed() throws Exception {
        append(20, LARGE);
        assertEquals(List.of(), segments());
        assertFalse(log.hasRoomForLargeWrites());
        assertWhole();
    }

    @Test
    void everySlotThatIsKeptSurvivesARestartAtAnyPoint() throws Exception {
        start();
        Random random = new Random(1);
        for (int round = 0; round < 25; round++) {
            append(1 + random.nextInt(30), random.nextInt(3) == 0 ? SMALL : LARGE);
            checkpoint(random.nextInt(25));
            assertWhole();
            if (random.nextBoolean()) {
                restart();
                assertFalse(log.recovered().damaged());
                assertWhole();
            }
        }
    }

    @Test
    void filesAreReusedWhileWritesGoOnAndDeletedAfterwards() throws Exception {
        start();
        for (int round = 0; round < 20; round++) {
            append(16, LARGE);
            checkpoint(4);
        }
        assertTrue(segments().size() <= 8, segments().toString());
        append(200, LARGE);
        assertTrue(segments().size() > 25);
        for (int i = 0; i < SegmentFiles.MAX_IDLE_CHECKPOINTS + 2 * Segments.MAX_UNUSED_CHECKPOINTS; i++) {
            append(1, SMALL);
            checkpoint(0);
        }
        assertEquals(List.of(), segments());

        append(12, LARGE);
        assertTrue(log.hasRoomForLargeWrites());
        restart();
        assertWhole();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleLogDeletesItsFreeFiles(boolean restarts) throws Exception {
        start();
        append(100, LARGE);
        checkpoint(0);
        assertTrue(segments().size() > 10);
        if (restarts) {
            restart();
        }
        for (int i = 0; i < 2 * SegmentFiles.MAX_IDLE_CHECKPOINTS; i++) {
            log.checkpointSkipped();
            awaitBackgroundWork();
        }
        assertTrue(segments().size() <= 3, segments().toString());
    }

    @Test
    void slotsAreDeletedBeforeTheirSegmentIsFull() throws Exception {
        start();
        append(5, LARGE);
        checkpoint(1);
        assertFalse(log.reachesBackTo(at(1, 2)));
        restart();
        assertWhole();
    }

    @Test
    void freeFilesAreDeletedAtOnceWhenTheDiskFillsUp() throws Exception {
        start();
        append(100, LARGE);
        usableBytes = 0;
        checkpoint(0);
        assertTrue(segments().size() <= 3, segments().toString());
        assertFalse(log.hasRoomForLargeWrites());
        append(50, LARGE);
        assertWhole();
    }

    @Test
    void slotsSurviveChangesOfPolicy() throws Exception {
        start();
        for (FsyncPolicy policy : List.of(FsyncPolicy.WRITE_BARRIER, FsyncPolicy.DURABLE, FsyncPolicy.DURABLE)) {
            append(12, LARGE);
            installNext(policy, next - 1);
            assertWhole();
        }
        append(12, LARGE);
        assertTrue(log.hasRoomForLargeWrites());
        restart();
        assertWhole();
    }

    @Test
    void slotsThatAViewCutsOffDoNotComeBack() throws Exception {
        start();
        append(4, LARGE);
        installNext(FsyncPolicy.DURABLE, 2);
        written.remove(3);
        append(1, LARGE);
        restart();
        assertWhole();
    }

    @Test
    void aCorruptSlotIsFoundWhenItIsReadAndAtTheNextStart() throws Exception {
        start();
        append(40, LARGE);
        flipByte(segments().get(0));
        LogDamagedException thrown = assertThrows(LogDamagedException.class, this::assertWhole);
        assertTrue(thrown.getMessage().contains("tail.segment.0"), thrown.getMessage());
        restart();
        assertTrue(log.recovered().damaged());
    }

    @Test
    void aCorruptSlotInAnOpenSegmentIsFoundAtTheNextStart() throws Exception {
        start();
        append(5, LARGE);
        flipByte(segments().get(0));
        restart();
        assertTrue(log.recovered().damaged());
    }

    @Test
    void aRebuildNoticesThatTheLastSlotIsLost() throws Exception {
        start();
        append(2, LARGE); // the first one only makes the log open a segment
        log.foldAll();
        log.close();
        flipByte(segments().get(0));
        assertFalse(LogRebuild.repair(directory, at(1, 0), Set.of()));
        assertTrue(LogRebuild.repair(directory, at(1, 1), Set.of()), "the checkpoint has that slot");
        openLog();
        assertFalse(log.recovered().damaged());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 40})
    void aMissingFileIsDamage(int slots) throws Exception {
        start();
        append(slots, LARGE);
        log.close();
        Files.delete(segments().get(0));
        openLog();
        assertTrue(log.recovered().damaged());
    }

    @Test
    void aTruncatedOpenSegmentIsNotTakenForATornWrite() throws Exception {
        start();
        append(7, LARGE);
        log.close();
        try (RandomAccessFile file = new RandomAccessFile(segments().get(0).toFile(), "rw")) {
            file.setLength(4L * LARGE);
        }
        openLog();
        assertTrue(log.recovered().damaged());
    }

    @Test
    void readersNeverSeeAFileThatWasReused() throws Exception {
        start();
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<Integer> reader = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            while (!stop.get()) {
                LogRange range = log.read(deleted, 2, Trim.nothing(0), 4 * LARGE);
                for (Slot found : range == null ? List.<Slot>of() : range.slots()) {
                    assertArrayEquals(slot(found.position(), LARGE).payload(), found.payload());
                    count++;
                }
            }
            return count;
        });
        for (int round = 0; round < 30; round++) {
            append(9, LARGE);
            checkpoint(1);
        }
        stop.set(true);
        assertTrue(reader.get() > 0);
    }

    @Test
    void anOrdinaryPayloadOfTheSameLengthIsNoReference() {
        start();
        byte[] ones = new byte[32];
        Arrays.fill(ones, (byte) -1);
        assertNull(SlotReference.of(new Slot(at(1, 0), ones)));
        SlotReference reference = new SlotReference(1, 4096, LARGE, -1);
        assertEquals(reference, SlotReference.of(reference.at(at(1, 0))));
    }

    private void start() {
        start(Views.atLevel2(Views.view(1, 1, null), FsyncPolicy.DURABLE));
    }

    private void start(ViewRecord view) {
        directory = LogDirectory.open(dataDir, OPTIONS);
        openLog();
        log.install(view, view.members().get(0), Effect.Base.EMPTY, Trim.nothing(0));
    }

    private void openLog() {
        metrics = new MetricRegistry();
        log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, OPTIONS, metrics, this);
    }

    private void restart() {
        log.close();
        openLog();
    }

    private void installNext(FsyncPolicy policy, long lastIndex) {
        Trim cut = Trim.of(new long[] {lastIndex});
        ViewRecord view = Views.atLevel2(Views.view(log.installed().viewId() + 1, 1, cut), policy);
        log.install(view, view.members().get(0), Effect.Base.LOG, cut);
        next = 0;
    }

    private void append(int count, int bytes) throws Exception {
        for (int i = 0; i < count; i++) {
            Slot slot = slot(at(log.installed().viewId(), next++), bytes);
            log.secure(List.of(slot));
            log.sync();
            written.add(slot);
            awaitBackgroundWork();
        }
    }

    private void checkpoint(int keptSlots) throws Exception {
        if (written.size() > keptSlots) {
            List<Slot> gone = written.subList(0, written.size() - keptSlots);
            deleted = gone.get(gone.size() - 1).position();
            gone.clear();
            log.deleteBelow(deleted);
            for (int i = 0; i < 40; i++) {
                awaitBackgroundWork(); // each run deletes one file
            }
        }
    }

    private void awaitBackgroundWork() throws Exception {
        foldThread.submit(() -> {}).get();
    }

    private void assertWhole() {
        LmdbLogTest.assertSame(written, Fixtures.slotsAfter(log, deleted));
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(directory.logPath())) {
            return files.filter(file -> file.getFileName().toString().startsWith("tail.segment."))
                    .sorted()
                    .toList();
        }
    }

    private static void flipByte(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(1000);
            int old = open.read();
            open.seek(1000);
            open.write(old ^ 1);
        }
    }
}
