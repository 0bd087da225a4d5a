package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Fixtures;
import org.lockstep.log.Views;

/** After a restart from restored disks, a view's base can end before its predecessor. */
class SkippedViewsTest {
    private static final Slot A = slot(1, 0, 0);
    private static final Slot B = slot(1, 0, 1);
    private static final Slot C = slot(1, 1, 0);
    private static final Slot OF_SECOND = slot(2, 0, 0);
    private static final Slot OF_RESTORE = slot(5, 0, 1);
    private static final Trim ALL = Trim.of(1, 0);
    private static final Trim WITHOUT_B = Trim.of(1, -1);
    private static final ViewRecord FIRST = Views.view(1, 2, null);
    private static final ViewRecord SECOND = Views.view(2, 2, WITHOUT_B);
    private static final ViewRecord FROM_FIRST = restore(1, ALL);
    private static final ViewRecord FROM_SECOND = restore(2, Trim.of(0, -1));
    private static final LogRange UP_TO_FIRST = range(List.of(FIRST), A, B, C);
    private static final LogRange UP_TO_SECOND = range(List.of(FIRST, SECOND), A, C, OF_SECOND);

    @TempDir
    Path dataDir;

    private FsyncPolicy policy = FsyncPolicy.DURABLE;
    private LmdbLog log;

    private static Slot slot(long viewId, long index, int rank) {
        return Fixtures.slot(new Position(viewId, index, rank), 100);
    }

    private static ViewRecord restore(long baseViewId, Trim trim) {
        return Views.asRestore(Views.view(5, 2, trim), baseViewId, FsyncPolicy.DURABLE);
    }

    private static LogRange range(List<ViewRecord> views, Slot... slots) {
        return new LogRange(Position.START, views, List.of(slots));
    }

    @BeforeEach
    void open() {
        log = Fixtures.openLog(Fixtures.openDirectory(dataDir), policy);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private void reopen() {
        close();
        open();
    }

    private void install(ViewRecord view, Effect.Base base, Slot... slots) {
        log.install(view, view.members().get(0), base, view.trim());
        log.secure(List.of(slots));
    }

    /** Also after a restart. */
    private void assertLog(List<ViewRecord> views, Slot... slots) {
        for (int opening = 0; opening < 2; opening++) {
            LogRange found = log.read(Position.START, Long.MAX_VALUE, Trim.nothing(0), 1 << 20);
            assertEquals(
                    Stream.of(slots).map(Slot::position).toList(),
                    found.slots().stream().map(Slot::position).toList());
            assertEquals(views, found.views());
            assertTrue(found.isUnbroken());
            reopen();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberContinuesItsOwnLog(FsyncPolicy before) {
        policy = before;
        reopen();
        install(FIRST, Effect.Base.EMPTY, A, B);
        log.foldAll();
        log.secure(List.of(C));
        assertThrows(IllegalStateException.class, () -> install(FROM_SECOND, Effect.Base.LOG));

        ViewRecord restore = restore(1, WITHOUT_B);
        install(restore, Effect.Base.LOG, OF_RESTORE);

        assertLog(List.of(FIRST, restore), A, C, OF_RESTORE);
    }

    @Test
    void aCopyContinuesAcrossTheGapAndForgetsTheSkippedView() {
        log.beginCopy(Position.START);
        log.copy(UP_TO_SECOND);
        log.copy(new LogRange(A.position(), List.of(FROM_FIRST), List.of(B, C)));
        reopen();
        log.copy(new LogRange(C.position(), List.of(), List.of(OF_RESTORE)));
        ViewRecord next = Views.view(6, 2, Trim.of(-1, 0));
        log.stage(next, new LogRange(OF_RESTORE.position(), List.of(), List.of()), true);
        install(next, Effect.Base.STAGED);

        assertLog(List.of(FIRST, FROM_FIRST, next), A, B, C, OF_RESTORE);
        assertFalse(log.reachesBackTo(Position.beginOf(2)));
    }

    @Test
    void aCopyRefusesAViewWhoseBaseItLacks() {
        log.beginCopy(Position.START);
        assertThrows(IllegalArgumentException.class, () -> log.copy(range(List.of(FIRST, FROM_SECOND), A)));
    }

    @Test
    void aProposalGetsTheSlotsThatItsRivalsBaseHasCutOff() {
        log.beginCopy(Position.START);
        log.stage(FROM_SECOND, UP_TO_SECOND, true);
        log.stage(FROM_FIRST, UP_TO_FIRST, true);
        install(FROM_FIRST, Effect.Base.STAGED, OF_RESTORE);

        assertLog(List.of(FIRST, FROM_FIRST), A, B, C, OF_RESTORE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalKeepsNoSlotThatItsOwnBaseHasCutOff(boolean followsFirst) {
        log.beginCopy(Position.START);
        log.stage(FROM_FIRST, UP_TO_FIRST, true);
        if (followsFirst) {
            log.copy(UP_TO_SECOND);
        }
        log.stage(FROM_SECOND, UP_TO_SECOND, true);
        List<ViewRecord> staged = log.staged();
        install(FROM_SECOND, Effect.Base.STAGED);

        assertLog(List.of(FIRST, SECOND, FROM_SECOND), A, C, OF_SECOND);
        assertEquals(List.of(FROM_SECOND), staged);
    }

    @Test
    void proposalsWithOneBaseViewStayStagedUntilAStateIsBeyondIt() {
        ViewRecord shorter = restore(1, WITHOUT_B);
        log.beginCopy(Position.START);
        log.stage(FROM_FIRST, UP_TO_FIRST, true);
        log.stage(shorter, range(List.of(FIRST), A, C), true);
        log.beginCopy(A.position());
        assertEquals(Set.of(FROM_FIRST, shorter), Set.copyOf(log.staged()));

        log.beginCopy(OF_SECOND.position());
        assertEquals(List.of(), log.staged());
    }
}
