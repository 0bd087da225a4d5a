package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Fixtures;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/** What a log gives to another one that lacks the end of the view, when it has let go of the beginning itself. */
class MissingSlotsTest {
    private static final int SLOTS = 600;
    private static final int LET_GO = 400;
    private static final int PAYLOAD_BYTES = 2000;
    private static final Trim END = Trim.of(SLOTS - 1, SLOTS - 1);

    @TempDir
    Path dataDir;

    private LogDirectory directory;
    private LmdbLog log;

    /** Rank 0 sends all the time, rank 1 only when nothing is let go any more. */
    @BeforeEach
    void letSlotsGo() {
        directory = Fixtures.openDirectory(dataDir);
        log = LmdbLog.openMember(directory, FsyncPolicy.NO_SYNC, Fixtures.SMALL, new MetricRegistry());
        ViewRecord view = Views.view(1, 2, null);
        log.install(view, view.members().get(0), Effect.Base.EMPTY, Trim.nothing(0));
        log.deleteBelow(new Position(1, LET_GO, 0));
        for (int i = 0; i < SLOTS; i++) {
            List<Slot> slots = new ArrayList<>(List.of(Fixtures.slot(new Position(1, i, 0), PAYLOAD_BYTES)));
            if (i > LET_GO) {
                slots.add(Fixtures.slot(new Position(1, i, 1), PAYLOAD_BYTES));
            }
            log.secure(slots);
            if (i % 10 == 9) {
                log.flushAll();
            }
        }
        assertFalse(log.reachesBackTo(new Position(1, 5, 0)), "slots were deleted");
    }

    @AfterEach
    void close() {
        log.close();
        directory.close();
    }

    private List<Long> missing(int rank, long lastOfFirst, long lastOfSecond) {
        return log.readMissing(Trim.of(lastOfFirst, lastOfSecond), END, Integer.MAX_VALUE).stream().map(Slot::position)
                .filter(position -> position.rank() == rank).map(Position::index).toList();
    }

    @Test
    void nothingIsGivenBehindAGap() {
        assertEquals(List.of(), missing(0, 5, -1));
    }

    @Test
    void aSenderOfWhomNothingIsGoneIsGivenWhole() {
        List<Long> given = missing(1, 5, -1);
        assertEquals(SLOTS - LET_GO - 1, given.size());
        assertEquals(LET_GO + 1, given.get(0));
    }

    @Test
    void whatContinuesTheOtherLogIsGiven() {
        List<Long> given = missing(0, LET_GO, LET_GO);
        assertEquals(SLOTS - LET_GO - 1, given.size());
        assertEquals(LET_GO + 1, given.get(0));
    }
}
