package org.lockstep.log.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.SMALL;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.installFirstView;
import static org.lockstep.log.Fixtures.openDirectory;
import static org.lockstep.log.Fixtures.openLog;
import static org.lockstep.log.Fixtures.slot;
import static org.lockstep.log.Fixtures.slots;
import static org.lockstep.log.Fixtures.slotsAfter;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/** What {@link LmdbLog} promises, under each policy. */
public class LmdbLogTest {
    @TempDir
    Path dataDir;

    public static void assertSame(List<Slot> expected, List<Slot> found) {
        assertEquals(expected.stream().map(Slot::position).toList(), found.stream().map(Slot::position).toList());
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i).payload(), found.get(i).payload(), "slot " + expected.get(i).position());
        }
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void replaysWhatWasSecuredAfterReopening(FsyncPolicy policy) {
        List<Slot> all = new ArrayList<>();
        int[] sizes = {0, 1, 1993, 1994, 1995, 2014, 4008, 4009, 20_000, 1_100_000};
        for (int i = 0; i < sizes.length; i++) {
            all.add(slot(at(1, i), sizes[i]));
        }
        all.add(slot(at(2, 0), 10));
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            assertEquals(Position.START, log.last());
            log.secure(all.subList(0, 4));
            log.secure(all.subList(4, all.size()));
            assertEquals(at(2, 0), log.last());
            assertSame(all, slotsAfter(log, Position.START));
        }
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            assertEquals(at(2, 0), log.last());
            assertSame(all, slotsAfter(log, Position.START));
            assertSame(all.subList(3, all.size()), slotsAfter(log, at(1, 2)));
            assertTrue(slotsAfter(log, at(2, 0)).isEmpty());
            log.secure(List.of(slot(at(2, 5), 3)));
            assertEquals(at(2, 5), log.last());
        }
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void ordersSlotsOfSeveralSendersByPosition(FsyncPolicy policy) {
        Random random = new Random(7);
        List<Slot> expected = new ArrayList<>();
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            long[] next = new long[3];
            for (int i = 0; i < 300; i++) {
                int rank = random.nextInt(3);
                next[rank] += 1 + random.nextInt(2);
                Slot slot = slot(new Position(4, next[rank], rank), random.nextInt(5000));
                expected.add(slot);
                log.secure(List.of(slot));
                if (i % 40 == 39) {
                    log.flushAll();
                }
            }
            expected.sort((a, b) -> a.position().compareTo(b.position()));
            assertSame(expected, slotsAfter(log, Position.START));
        }
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            assertSame(expected, slotsAfter(log, Position.START));
            assertEquals(expected.get(expected.size() - 1).position(), log.last());
        }
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void keepsRecords(FsyncPolicy policy) {
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            assertNull(log.record("view"));
            log.putRecord("view", "one".getBytes(UTF_8));
            log.putRecord("view", "two".getBytes(UTF_8));
            log.putRecord("promise", new byte[100_000]);
            log.record("view")[0] = 'x';
            assertArrayEquals("two".getBytes(UTF_8), log.record("view"));
        }
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            assertArrayEquals("two".getBytes(UTF_8), log.record("view"));
            assertEquals(100_000, log.record("promise").length);
        }
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void refusesASlotBehindItsSendersLast(FsyncPolicy policy) {
        try (LogDirectory directory = openDirectory(dataDir); LmdbLog log = openLog(directory, policy)) {
            log.secure(slots(3, 0, 3, 10));
            assertThrows(IllegalArgumentException.class, () -> log.secure(slots(3, 2, 3, 10)));
            assertThrows(IllegalArgumentException.class, () -> log.secure(slots(2, 9, 10, 10)));
            assertThrows(IllegalArgumentException.class, () -> log.secure(slots(3, -1, 0, 10)));
        }
    }

    @ParameterizedTest
    @EnumSource(value = FsyncPolicy.class, names = {"NO_SYNC", "WRITE_BARRIER"})
    void aRebootKeepsWhatWasFoldedAndDropsTheRest(FsyncPolicy policy) {
        List<Slot> all = slots(1, 0, 50, 3000);
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-a"); LmdbLog log = openLog(directory, policy)) {
            installFirstView(log);
            log.secure(all);
            log.flush(1, Order.of(29, 0));
            log.flush(1, Order.of(10, 0));
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-a"); LmdbLog log = openLog(directory, policy)) {
            assertEquals(Order.of(29, 0), log.recovered().flushedMark());
            assertSame(all, slotsAfter(log, Position.START));
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-b"); LmdbLog log = openLog(directory, policy)) {
            assertSame(all.subList(0, 30), slotsAfter(log, Position.START));
            assertEquals(at(1, 29), log.last());
            ViewRecord next = Views.view(2, 1, Trim.of(29));
            log.install(next, next.members().get(0), Effect.Base.LOG, next.trim());
            log.secure(slots(2, 0, 5, 100));
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-b"); LmdbLog log = openLog(directory, policy)) {
            assertEquals(35, slotsAfter(log, Position.START).size());
        }
    }

    @Test
    void aChangeToDurableTakesTheTrustedTailOver() {
        List<Slot> all = slots(1, 0, 20, 100);
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-a");
                LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            log.secure(all);
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-a");
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertSame(all, slotsAfter(log, Position.START));
            assertTrue(Files.notExists(directory.tailBootFile()));
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, SMALL, "boot-b");
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertSame(all, slotsAfter(log, Position.START));
        }
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void growsItsMaps(FsyncPolicy policy) {
        StorageOptions tiny = new StorageOptions(256 << 10, 256 << 10, 1 << 16);
        List<Slot> all = slots(1, 0, 500, 6000);
        try (LogDirectory directory = LogDirectory.open(dataDir, tiny);
                LmdbLog log = LmdbLog.open(directory, policy, tiny, new MetricRegistry())) {
            installFirstView(log);
            for (int i = 0; i < 500; i += 50) {
                log.secure(all.subList(i, i + 50));
            }
            log.flush(1, Order.of(400, 0)); // under durable, the log's own thread folds
            assertSame(all, slotsAfter(log, Position.START));
        }
        try (LogDirectory directory = LogDirectory.open(dataDir, tiny);
                LmdbLog log = LmdbLog.open(directory, policy, tiny, new MetricRegistry())) {
            assertSame(all, slotsAfter(log, Position.START));
        }
    }
}
