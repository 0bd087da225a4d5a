package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;

/**
 * The power goes while an ensemble member's log secures, flushes, promises and installs: every image that a disk may hold then
 * has each promise and each installed view that was reported done, everything secured as the policy says, and nothing that an
 * install has cut away.
 *
 * <p>{@code -Dlockstep.crash.memberImages=N} and {@code -Dlockstep.crash.seed=N} make it longer and different.
 */
@Tag("slow")
class MemberLogPowerLossTest {
    private static final int IMAGES = Integer.getInteger("lockstep.crash.memberImages", 240);
    private static final long SEED = Long.getLong("lockstep.crash.seed", 1);
    private static final int LYING_IMAGES = 60;
    private static final int STEPS = 250;

    @TempDir Path scratch;

    @ParameterizedTest
    @EnumSource(value = FsyncPolicy.class, names = {"DURABLE", "NO_SYNC"})
    void everyImageHoldsWhatWasDone(FsyncPolicy policy) throws Exception {
        Set<Long> views = checkImages(policy, record(policy, 0), IMAGES);
        assertTrue(views.size() > 5, "few views seen: " + views);
    }

    /** The check can fail: a disk that lies about every third flush is found out. */
    @Test
    void aSkippedFlushIsFoundOut() throws Exception {
        RecordedSteps recorded = record(FsyncPolicy.DURABLE, 3);
        assertThrows(Throwable.class, () -> checkImages(FsyncPolicy.DURABLE, recorded, LYING_IMAGES));
    }

    private Set<Long> checkImages(FsyncPolicy policy, RecordedSteps recorded, int count) throws Exception {
        MemberSteps steps = new MemberSteps(policy.isLazy(), SEED, STEPS);
        assertEquals(steps.count(), recorded.steps());
        Set<Long> views = new HashSet<>();
        recorded.checkImages(SEED, count, (image, done, what) -> views.add(check(policy, image, steps, done, what)));
        return views;
    }

    private RecordedSteps record(FsyncPolicy policy, int liesEach) throws Exception {
        return RecordedSteps.record(scratch, liesEach, MemberLogWriter.class, policy.name(), String.valueOf(SEED), String.valueOf(STEPS));
    }

    /** @return the view found */
    private static long check(FsyncPolicy policy, Path image, MemberSteps steps, int done, String what) {
        try (DataDirectory directory = DataDirectory.open(image, MemberLogWriter.OPTIONS);
                LmdbLog log = LmdbLog.openMember(directory, policy, MemberLogWriter.OPTIONS, new MetricRegistry())) {
            Recovered found = log.recovered();
            MemberSteps.Content least = steps.after(done);
            MemberSteps.Content most = steps.after(done + 1);
            boolean after = !matches(found, least);
            assertTrue(!after || matches(found, most), () -> what + ": found " + found.installed() + " and " + found.acceptor());
            MemberSteps.Content sure = after ? most : least;
            assertEquals(false, found.damaged(), what);
            checkBase(log, sure, most.deleted, what);
            if (found.installed() == null) {
                return 0;
            }
            assertEquals(policy.isLazy() ? Kept.STABLE : Kept.FLUSHED, found.kept(), what);
            boolean sameView = least.installed != null && least.installed.equals(most.installed);
            checkView(log, found, sure, sameView ? most : sure, what);
            return found.installed().viewId();
        }
    }

    private static boolean matches(Recovered found, MemberSteps.Content content) {
        return java.util.Objects.equals(found.installed(), content.installed)
                && java.util.Objects.equals(found.acceptor(), content.acceptor);
    }

    private static void checkBase(LmdbLog log, MemberSteps.Content sure, Position from, String what) {
        long viewId = log.installed() == null ? Long.MAX_VALUE : log.installed().viewId();
        List<Slot> replayed = log.read(from, viewId, Trim.nothing(0), Integer.MAX_VALUE).slots();
        assertSlots(List.copyOf(sure.base.tailMap(from, false).values()), replayed, what);
    }

    /** Of each sender at least what is sure, at most what was under way, without a gap; and of the stable part no hole. */
    private static void checkView(LmdbLog log, Recovered found, MemberSteps.Content sure, MemberSteps.Content most, String what) {
        long viewId = found.installed().viewId();
        Trim last = found.last();
        for (int k = 0; k < last.ranks(); k++) {
            long low = lastOf(sure.main, k);
            long high = lastOf(most.main, k);
            assertTrue(low <= last.lastIndex(k) && last.lastIndex(k) <= high, what + ": rank " + k + " ends at "
                    + last.lastIndex(k) + ", not from " + low + " to " + high);
        }
        List<Slot> expected = most.main.values().stream()
                .filter(slot -> last.covers(slot.position().index(), slot.position().rank())).toList();
        Position start = sure.base.isEmpty() ? Position.START : sure.base.lastKey();
        assertSlots(expected, log.read(start, viewId, last, Integer.MAX_VALUE).slots(), what);
        long mark = found.flushedMark();
        assertTrue(sure.mark <= mark && mark <= most.mark, what + ": flushed up to " + mark);
        if (mark != Order.NONE) {
            Position end = new Position(viewId, Order.index(mark), Order.rank(mark));
            assertTrue(expected.containsAll(most.main.headMap(end, true).values()), what + ": a hole below the mark");
        }
    }

    private static long lastOf(TreeMap<Position, Slot> slots, int rank) {
        return slots.keySet().stream().filter(position -> position.rank() == rank).mapToLong(Position::index).max().orElse(-1);
    }

    private static void assertSlots(List<Slot> expected, List<Slot> found, String what) {
        assertEquals(expected.stream().map(Slot::position).toList(), found.stream().map(Slot::position).toList(), what);
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i).payload(), found.get(i).payload(), what);
        }
    }
}
