package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;

/** Power fails while segments are filled, sealed and reused. Every slot that was fsynced and not deleted survives. */
@Tag("slow")
class SegmentsPowerLossTest {
    private static final int IMAGES = Integer.getInteger("lockstep.crash.images", 60);
    private static final long SEED = Long.getLong("lockstep.crash.seed", 1);
    private static final int SLOTS = 150;
    private static final int LARGE = 128 << 10;
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 20, 64 << 10, 0, 8 * LARGE);

    @TempDir
    Path scratch;

    @Test
    void everyImageHoldsTheSlotsThatAreStillNeeded() throws Exception {
        RecordedSteps.record(scratch, 0, Writer.class).checkImages(SEED, IMAGES, SegmentsPowerLossTest::check);
    }

    @Test
    void aSkippedFsyncIsDetected() throws Exception {
        RecordedSteps steps = RecordedSteps.record(scratch, 3, Writer.class);
        assertThrows(Throwable.class, () -> steps.checkImages(SEED, IMAGES, SegmentsPowerLossTest::check));
    }

    private static void check(Path image, int done, String description) {
        try (DataDirectory directory = DataDirectory.open(image, OPTIONS);
                LmdbLog log = open(directory)) {
            assertFalse(log.recovered().damaged(), description);
            int deleted = deletedAfter(done + 1);
            List<Slot> found = log.read(
                            deleted < 0 ? Position.START : slot(deleted).position(),
                            1,
                            log.recovered().last(),
                            Integer.MAX_VALUE)
                    .slots();
            assertTrue(deleted + 1 + found.size() >= done, description + ": " + found.size() + " slots");
            for (int i = 0; i < found.size(); i++) {
                Slot expected = slot(deleted + 1 + i);
                assertEquals(expected.position(), found.get(i).position(), description);
                assertArrayEquals(expected.payload(), found.get(i).payload(), description);
            }
        }
    }

    private static LmdbLog open(DataDirectory directory) {
        return LmdbLog.openMember(directory, FsyncPolicy.DURABLE, OPTIONS, new MetricRegistry());
    }

    /** Mostly large. Small slots follow them into a segment, and go to the ordinary files after a while. */
    private static Slot slot(int index) {
        byte[] payload = new byte[(index >= 50 && index < 80) || index % 7 == 0 ? 500 : LARGE];
        new Random(index).nextBytes(payload);
        return new Slot(new Position(1, index, 0), payload);
    }

    /** The last slot that a checkpoint has passed. Checkpoints stall once, so more segments are needed. */
    private static int deletedAfter(int steps) {
        return Math.max(-1, (steps >= 110 && steps < 135 ? 110 : steps) - 4);
    }

    static final class Writer {
        private Writer() {}

        public static void main(String[] args) throws IOException {
            try (DataDirectory directory = DataDirectory.open(Path.of(args[0]), OPTIONS);
                    LmdbLog log = open(directory)) {
                UUID disk = new UUID(1, 1);
                MemberId self = new MemberId(1, disk, 1);
                ViewRecord view = new ViewRecord(
                        1,
                        disk,
                        List.of(self),
                        List.of(new Voter(1, disk)),
                        ViewRecord.Origin.BOOTSTRAP,
                        null,
                        Trim.nothing(0),
                        null,
                        SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.DURABLE));
                log.install(view, self, Effect.Base.EMPTY, Trim.nothing(0));
                RecordedSteps.reportDone();
                boolean usedSegments = false;
                for (int index = 0; index < SLOTS; index++) {
                    log.secure(List.of(slot(index)));
                    usedSegments |= log.hasRoomForLargeWrites(); // false whenever no spare segment is ready yet
                    log.sync();
                    if (deletedAfter(index + 1) >= 0) {
                        log.deleteBelow(slot(deletedAfter(index + 1)).position());
                    }
                    RecordedSteps.reportDone();
                    if (!usedSegments) {
                        LockSupport.parkNanos(200_000_000); // a background thread prepares the spares
                    }
                }
                assertTrue(usedSegments, "no segment was used");
            }
        }
    }
}
