package org.lockstep.ensemble.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.Lineage.History;
import org.lockstep.ensemble.core.Lineage.Loss;

class LineageTest {
    /** It keeps the view before up to index 10. */
    private static History history(long firstViewId, long id, Loss loss) {
        return new History(firstViewId, id, new Position(firstViewId - 1, 10, 1), loss);
    }

    /** Histories that begin at views 2, 4, 6 and so on. */
    private static Lineage lineage(int count, long id) {
        Lineage lineage = Lineage.NONE;
        for (int i = 1; i <= count; i++) {
            lineage = lineage.with(history(2L * i, id, Loss.NONE));
        }
        return lineage;
    }

    private static boolean differ(long viewId, Lineage one, Lineage other) {
        assertEquals(one.differsAt(viewId, other), other.differsAt(viewId, one), "both must give the same answer");
        return one.differsAt(viewId, other);
    }

    @Test
    void aViewBelongsToTheLastHistoryThatHasBegun() {
        Lineage lineage = lineage(2, 7);
        assertNull(lineage.at(1));
        assertEquals(2, lineage.at(2).firstViewId());
        assertEquals(2, lineage.at(3).firstViewId());
        assertEquals(4, lineage.at(4).firstViewId());
        assertEquals(4, lineage.at(1000).firstViewId());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 64, 100})
    void branchesDifferFromTheirFirstViewOn(int sharedHistories) {
        Lineage shared = lineage(sharedHistories, 7);
        Lineage branch = shared.with(history(500, 8, Loss.NONE));
        for (Lineage other : List.of(shared, shared.with(history(500, 9, Loss.NONE)))) {
            for (long viewId = sharedHistories < 63 ? 1 : 2L * sharedHistories; viewId <= 501; viewId++) {
                assertEquals(viewId >= 500, differ(viewId, branch, other), "view " + viewId);
            }
        }
    }

    @Test
    void onlyTheLast64HistoriesAreKept() {
        List<History> full = lineage(64, 7).histories();
        assertEquals(2, full.get(0).firstViewId());
        List<History> next = lineage(65, 7).histories();
        assertEquals(full.subList(1, 64), next.subList(0, 63));
        assertEquals(List.of(history(130, 7, Loss.NONE)), next.subList(63, next.size()));
    }

    @Test
    void aServerInAForgottenHistoryIsNotTrusted() {
        Lineage stranger = lineage(1, 8);
        assertTrue(differ(3, lineage(64, 7), stranger));
        assertTrue(differ(3, lineage(65, 7), stranger));
        assertFalse(differ(0, lineage(65, 7), Lineage.NONE), "a blank server");
        assertTrue(differ(4, lineage(65, 7), stranger));
    }

    @ParameterizedTest
    @EnumSource
    void aHistoryDropsWhatFollowsItsBaseUnlessThatWasUnsynced(Loss loss) {
        Lineage lineage = Lineage.NONE.with(history(5, 7, loss));
        Position beyond = new Position(4, 10, 2);
        assertEquals(loss != Loss.UNSYNCED, lineage.drops(AppliedSlots.at(beyond), 4, 5));
        assertFalse(lineage.drops(AppliedSlots.at(new Position(4, 10, 1)), 4, 5), "the end of the base");
        assertFalse(lineage.drops(AppliedSlots.at(new Position(5, 0, 0)), 4, 5), "a slot of the history itself");
        assertFalse(lineage.drops(AppliedSlots.at(beyond), 0, 4), "the history begins after the range");
        assertFalse(lineage.drops(AppliedSlots.at(beyond), 5, 9), "the history begins before the range");
    }

    @Test
    void aHistoryDropsASlotThatItsBaseLacksBeforeItsEnd() {
        Lineage lineage = Lineage.NONE.with(new History(5, 7, new Position(4, 10, 1), Loss.NONE, Trim.of(9, 10)));
        assertTrue(lineage.drops(new AppliedSlots(4, Trim.of(10, 10), false), 4, 5));
        assertFalse(lineage.drops(new AppliedSlots(4, Trim.of(9, 10), false), 4, 5));
        assertFalse(lineage.drops(new AppliedSlots(4, Trim.of(9, 8), false), 4, 5));
        assertTrue(lineage.drops(new AppliedSlots(4, Trim.of(9, 8), true), 4, 5), "it can apply no more of that view");
    }

    @Test
    void aStateIsInDoubtUnlessTheRestoreKnewTheNextTrim() {
        AppliedSlots state = new AppliedSlots(4, Trim.of(10), false, true);
        History restore = new History(6, 8, new Position(4, 10, 0), Loss.RESTORE, Trim.of(10, 3));
        assertFalse(Lineage.NONE.with(restore).drops(state, 5, 6), "it has applied the trim of view 5");

        History earlierRestore = new History(5, 7, new Position(4, 10, 0), Loss.RESTORE, Trim.of(10, -1));
        assertTrue(Lineage.NONE.with(earlierRestore).with(restore).drops(state, 5, 6));
    }

    @Test
    void aRestoreDropsTheViewsThatItSkips() {
        Lineage lineage = Lineage.NONE.with(new History(9, 7, new Position(4, 10, 1), Loss.RESTORE));
        assertTrue(lineage.drops(AppliedSlots.at(new Position(6, 0, 0)), 6, 9));
        assertFalse(lineage.drops(AppliedSlots.at(new Position(3, 99, 0)), 3, 9));
    }

    @Test
    void aPeerMaySend64HistoriesButOnlyInOrder() throws MalformedMessageException {
        Lineage full = lineage(100, 7);
        assertEquals(full, sent(full));

        List<History> tooMany = new ArrayList<>(full.histories());
        tooMany.add(history(500, 7, Loss.NONE));
        assertThrows(MalformedMessageException.class, () -> sent(new Lineage(tooMany)));
        assertThrows(MalformedMessageException.class, () -> sent(full.with(history(200, 8, Loss.NONE))));
        History beforeItsBase = new History(500, 7, Position.beginOf(500), Loss.RESTORE);
        assertThrows(MalformedMessageException.class, () -> sent(full.with(beforeItsBase)));
    }

    private static Lineage sent(Lineage lineage) throws MalformedMessageException {
        WireWriter out = new WireWriter();
        MessageCodec.encode(new Message.Status(500, 500, false, false, false, lineage), out);
        return ((Message.Status) MessageCodec.decode(ByteBuffer.wrap(out.toByteArray()))).lineage();
    }
}
