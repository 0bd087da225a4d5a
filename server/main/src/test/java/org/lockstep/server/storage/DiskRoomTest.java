package org.lockstep.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.store.StateStore;

/** Another program can fill the disk of an idle server. The ensemble must know that before the next burst of writes. */
class DiskRoomTest {
    private static final long MORE_THAN_ANY_DISK = 1L << 55;
    /** Half the pause between measurements of a disk that is far from full. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AtomicLong reserveBytes = new AtomicLong();
    private final BlockingQueue<Long> measuredNanos = new LinkedBlockingQueue<>();

    @TempDir
    private Path directory;

    @Test
    @Timeout(600)
    void aFullDiskIsReportedAndWatchedCloselyWithoutWrites() throws Exception {
        MetricRegistry metrics = new MetricRegistry();
        try (DataDirectory data = DataDirectory.open(directory, StorageOptions.DEFAULT);
                StateStore store = StateStore.open(data, metrics);
                DiskRoom room =
                        new DiskRoom(data, store, reserveBytes::get, () -> false, this::ephemerals, () -> 1, metrics)) {
            BlockingQueue<DiskLevel> reported = new LinkedBlockingQueue<>();
            room.setLevelListener(() -> reported.add(room.level()));
            reserveBytes.set(MORE_THAN_ANY_DISK);
            assertEquals(DiskLevel.LOW, reported.poll(30, TimeUnit.SECONDS));

            // A busy machine lengthens some pauses, but cannot shorten any.
            measuredNanos.clear();
            long before = measuredNanos.take();
            for (int shortPauses = 0, longPauses = 0; shortPauses < 10; ) {
                long now = measuredNanos.take();
                if (now - before < SHORT_PAUSE_NANOS) {
                    shortPauses++;
                } else {
                    assertTrue(++longPauses < 30, "the disk is measured only now and then");
                }
                before = now;
            }
        }
    }

    /** Each measurement asks for this once. */
    private int ephemerals() {
        measuredNanos.add(System.nanoTime());
        return 0;
    }
}
