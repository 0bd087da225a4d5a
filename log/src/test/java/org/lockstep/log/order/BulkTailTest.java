package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.slot;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.DataDirectory;
import org.lockstep.log.Fixtures;
import org.lockstep.log.Views;
import org.lockstep.log.files.StorageOptions;

/** Large slots of a lone server skip LMDB if they are deleted soon enough. */
class BulkTailTest implements TailMedium {
    private static final int LARGE = TailSize.BULK_RECORD_BYTES;
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 20, 64 << 10, 1 << 20, 0, 16 * LARGE);

    @TempDir
    Path dataDir;

    private MetricRegistry metrics;
    private ExecutorService foldThread;
    private DataDirectory directory;
    private LmdbLog log;
    private int next;
    private int deleted = -1;

    @Override
    public FileChannel open(Path file) throws IOException {
        return MACHINE.open(file);
    }

    @Override
    public ExecutorService newFoldThread() {
        foldThread = Executors.newSingleThreadExecutor();
        return foldThread;
    }

    private void start(int members) {
        directory = DataDirectory.open(dataDir, OPTIONS);
        openLog();
        ViewRecord view = Views.view(1, members, null);
        log.install(view, view.members().get(0), Effect.Base.EMPTY, Trim.nothing(0));
    }

    private void openLog() {
        metrics = new MetricRegistry();
        log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, OPTIONS, metrics, this);
    }

    @AfterEach
    void close() {
        log.close();
        directory.close();
    }

    @Test
    void slotsThatAreDeletedInTimeAreNeverFolded() throws Exception {
        start(1);
        append(10, LARGE, 4);
        long folds = folds();
        append(60, LARGE, 4);
        assertEquals(folds, folds());
        assertFalse(log.reachesBackTo(at(1, deleted - 1)));
        assertKeptSlotsAreWhole();
    }

    @Test
    void aMemberOfALargerViewKeepsItsFilesSmall() throws Exception {
        start(3);
        append(30, LARGE, 4);
        assertTrue(folds() > 10, folds() + " folds");
        assertTrue(Files.size(directory.tailFile(0)) <= 4 * LARGE);
    }

    @Test
    void everySlotThatIsKeptSurvivesARestartAtAnyPoint() throws Exception {
        start(1);
        Random random = new Random(1);
        for (int round = 0; round < 14; round++) {
            append(1 + random.nextInt(35), random.nextInt(5) == 0 ? 30_000 : LARGE, random.nextInt(25));
            assertKeptSlotsAreWhole();
            if (random.nextBoolean()) {
                log.close();
                openLog();
                assertFalse(log.recovered().damaged());
                assertKeptSlotsAreWhole();
            }
        }
    }

    private void append(int count, int bytes, int kept) throws Exception {
        for (int i = 0; i < count; i++) {
            log.secure(List.of(slot(at(1, next++), bytes)));
            log.sync();
            if (next - 1 - kept > deleted) {
                deleted = next - 1 - kept;
                log.deleteBelow(at(1, deleted));
            }
            foldThread.submit(() -> {}).get();
        }
    }

    private void assertKeptSlotsAreWhole() {
        if (deleted >= 0) {
            List<Slot> kept = Fixtures.slotsAfter(log, at(1, deleted));
            assertEquals(next - 1 - deleted, kept.size());
            kept.forEach(each -> assertArrayEquals(
                    slot(each.position(), each.payload().length).payload(), each.payload()));
        }
        assertEquals(at(1, next - 1), log.last());
    }

    private long folds() {
        return metrics.getTimers().get("log.fold").getCount();
    }
}
