package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Which deletes count as the accident. Each delete has the next zxid, from 1. */
class DeletionChoiceTest {
    private static final long OPERATOR = 1;
    private static final long OTHER = 2;
    private static final String ITEM = "/app/queue/item-000000000";

    private final Deletions deletions = new Deletions("/app");
    private long zxid;
    private long millis;

    @AfterEach
    void close() {
        deletions.close();
    }

    private void delete(long session, String... paths) {
        for (String path : paths) {
            deletions.deleted(session, new Moment(++zxid, millis), List.of(path), () -> "");
        }
    }

    private List<Long> zxidsOf(DeletionChoice choice) {
        return deletions.stream().filter(choice).map(Deletion::zxid).toList();
    }

    private void assertChooses(long expectedZxid) {
        deletions.endAll();
        assertEquals(List.of(expectedZxid), zxidsOf(DeletionChoice.byDefault(deletions, "/app")));
    }

    private void assertAsks(String part) {
        deletions.endAll();
        String question = assertThrows(ZooKeeperDataException.class, () -> DeletionChoice.byDefault(deletions, "/app"))
                .getMessage();
        assertTrue(question.contains(part), question);
    }

    @Test
    void consumersOfAQueueAreNoPartOfIt() {
        delete(OTHER, ITEM + 1);
        delete(OPERATOR, "/app/a");
        delete(OTHER, ITEM + 2);
        delete(OPERATOR, "/app/queue", "/app");
        delete(OTHER, ITEM + 0);
        assertChooses(2);
    }

    @Test
    void anAttemptThatFailedWithinAQueueIsNoConsumer() {
        delete(OTHER, ITEM + 1, ITEM + 2);
        deletions.failedToDelete(OTHER, millis);
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x3");
    }

    @Test
    void aSessionThatStallsWithinAQueueIsNoConsumer() {
        delete(OPERATOR, ITEM + 1);
        millis += Deletions.PAUSE_MILLIS + 1;
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x2");
    }

    @Test
    void aSessionThatStallsAfterOneSubtreeHasNotCleanedUp() {
        delete(OPERATOR, "/app/a/b", "/app/a");
        deletions.written(OTHER, true);
        millis += Deletions.PAUSE_MILLIS + 1;
        delete(OPERATOR, "/app/c", "/app");
        assertAsks("--deletion 0x1..0x3");
    }

    @Test
    void aSessionThatWentOnToWriteHadFinished() {
        delete(OPERATOR, "/app/tmp/a", "/app/tmp");
        deletions.written(OPERATOR, true);
        delete(OPERATOR, "/app/queue", "/app");
        assertChooses(3);
    }

    @Test
    void aSessionThatEndedWithinAQueueIsNoConsumer() {
        delete(OTHER, ITEM + 1, ITEM + 2);
        deletions.sessionEnded(OTHER, millis);
        delete(OPERATOR, ITEM + 3, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x3");
    }

    @Test
    void aConsumerMayEndOnceItsQueueIsEmptyOrTheAccidentHasBegun() {
        delete(OTHER, ITEM + 1);
        deletions.emptiedParent(OTHER);
        deletions.sessionEnded(OTHER, millis);
        delete(3, ITEM + 2);
        delete(OPERATOR, ITEM + 3, "/app/queue", "/app");
        deletions.sessionEnded(3, millis + 1);
        assertChooses(3);
    }

    @Test
    void aSessionWhoseOtherThreadWritesIsNoConsumer() {
        for (int item : List.of(5, 6, 3)) {
            delete(OPERATOR, ITEM + item);
            deletions.written(OPERATOR, true);
        }
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x4");
        assertEquals(List.of(1L, 2L, 3L, 4L), zxidsOf(DeletionChoice.of(deletions, new Undelete.Zxids(1, 4))));
    }

    @Test
    void aRangeHasTheQueueItemsOfItsFirstSession() {
        delete(OTHER, "/app/a", ITEM + 1);
        millis += Deletions.PAUSE_MILLIS + 1;
        delete(OTHER, ITEM + 2);
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x4");
        assertEquals(List.of(1L, 3L, 4L), zxidsOf(DeletionChoice.of(deletions, new Undelete.Zxids(1, 4))));
    }

    @Test
    void aScriptThatDeletesChildByChildIsNoCleanup() {
        for (long session = 10; session < 12; session++) {
            delete(session, "/app/" + session);
            deletions.written(OTHER, true);
        }
        delete(5, ITEM + 1);
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("--deletion 0x1..0x4");
        assertEquals(List.of(1L, 2L, 4L), zxidsOf(DeletionChoice.of(deletions, new Undelete.Zxids(1, 4))));
        assertThrows(ZooKeeperDataException.class, () -> DeletionChoice.of(deletions, new Undelete.Zxids(4, 1)));
    }

    @Test
    void whatEmptiedThePathIsNoCleanup() {
        delete(OTHER, "/app/data/a", "/app/data");
        deletions.written(OTHER, true);
        delete(OPERATOR, "/app");
        assertAsks("--deletion 0x1..0x3");
    }

    @Test
    void deletesLongBeforeAreNoPartOfIt() {
        delete(OPERATOR, "/app/a", "/app/b");
        millis += DeletionChoice.RELATED_MILLIS + 1;
        delete(OPERATOR, "/app/c", "/app");
        assertChooses(3);
    }

    @Test
    void anOldRemovalOfThePathDoesNotHideALaterAccident() {
        delete(OPERATOR, "/app/a", "/app");
        millis += 10 * DeletionChoice.RELATED_MILLIS;
        delete(OPERATOR, "/app/a");
        assertAsks("other deletions may belong to the accident");
    }

    @Test
    void noDeletionHasTwoValuesOfOnePath() {
        delete(OPERATOR, "/app/flag", "/app/a", "/app/flag", "/app");
        assertAsks("--deletion 0x1..0x3");
    }

    @Test
    void ifThePathSurvivesItSuggestsTheLargestThatIsNoConsumers() {
        delete(OPERATOR, "/app/a", "/app/b");
        delete(OTHER, ITEM + 1, ITEM + 2, ITEM + 3);
        assertAsks("with --deletion 0x1,");
    }

    @Test
    void valuesFromBeforeAGapNeedConsent() {
        deletions.vanished(new Moment(7, 0), new Moment(20, 1000), 5, true);
        assertAsks("add --deletion 0x8");
    }
}
