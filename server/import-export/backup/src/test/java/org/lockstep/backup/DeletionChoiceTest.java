package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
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

    private List<Long> zxidsOfRange(long first, long last) {
        deletions.endAll();
        return zxidsOf(DeletionChoice.of(deletions, new Undelete.Zxids(first, last)));
    }

    /** @param suggested all the zxids that the question may name */
    private void assertAsks(String part, String... suggested) {
        deletions.endAll();
        String question = assertThrows(ZooKeeperDataException.class, () -> DeletionChoice.byDefault(deletions, "/app"))
                .getMessage();
        assertTrue(question.contains(part), question);
        List<String> named = Pattern.compile("0x\\w+")
                .matcher(question)
                .results()
                .map(MatchResult::group)
                .toList();
        assertEquals(List.of(suggested), named, question);
    }

    @Test
    void theOnlyDeletionIsUndoneIfItRemovedThePath() {
        delete(OPERATOR, "/app/a", ITEM + 1, "/app/queue", "/app");
        deletions.endAll();
        assertEquals(List.of(1L), zxidsOf(DeletionChoice.byDefault(deletions, "/app")));
    }

    @Test
    void anEarlierSubtreeMayBeAFirstAttempt() {
        delete(OTHER, "/app/users/a", "/app/users");
        deletions.written(OTHER);
        delete(OPERATOR, "/app/config", "/app");
        assertAsks("other deletions may belong to the accident", "0x3");
    }

    @Test
    void soMayOneFromTheDayBefore() {
        delete(OPERATOR, "/app/users/a", "/app/users");
        millis += TimeUnit.DAYS.toMillis(1);
        delete(OPERATOR, "/app/config", "/app");
        assertAsks("other deletions may belong to the accident", "0x3");
    }

    @Test
    void soMayQueueItems() {
        delete(OTHER, ITEM + 1, ITEM + 2);
        delete(OPERATOR, "/app/queue", "/app");
        assertAsks("other deletions may belong to the accident", "0x3");
    }

    @Test
    void anOldRemovalOfThePathDoesNotHideALaterAccident() {
        delete(OPERATOR, "/app/a", "/app");
        delete(OPERATOR, "/app/a");
        assertAsks("other deletions may belong to the accident", "0x1");
    }

    @Test
    void noDeletionHasTwoValuesOfOnePath() {
        delete(OPERATOR, "/app/flag", "/app/a", "/app/flag", "/app");
        assertEquals(List.of(1L, 3L), zxidsOfRange(1, 3));
    }

    @Test
    void consumersAloneAreNoAccident() {
        delete(OTHER, ITEM + 1, ITEM + 2);
        delete(3, ITEM + 3);
        assertAsks("found no accident");
    }

    @Test
    void jobsWithOtherNamesAreNeitherUndoneNorSuggested() {
        delete(OTHER, "/app/jobs/red", "/app/jobs/green");
        assertAsks("no deletion removed /app itself");
    }

    @Test
    void anAttemptThatFailedWithinAQueueIsNoConsumer() {
        delete(OTHER, ITEM + 1, ITEM + 2);
        deletions.failedToDelete(OTHER, millis);
        assertAsks("no deletion removed /app itself");
    }

    @Test
    void aRangeLeavesOutTheQueueItemsOfOtherSessions() {
        delete(OTHER, "/app/a");
        delete(3, ITEM + 1);
        delete(4, "/app/b");
        delete(OPERATOR, "/app/queue", "/app");
        assertEquals(List.of(1L, 3L, 4L), zxidsOfRange(1, 4));
        assertThrows(ZooKeeperDataException.class, () -> zxidsOfRange(4, 1));
    }

    @Test
    void aRangeHasTheQueueItemsOfItsFirstAndLastSession() {
        delete(OTHER, "/app/a", ITEM + 1);
        millis += Deletions.PAUSE_MILLIS + 1;
        delete(OTHER, ITEM + 2);
        delete(OPERATOR, ITEM + 3);
        deletions.written(OPERATOR);
        delete(OPERATOR, "/app/queue", "/app");
        assertEquals(List.of(1L, 3L, 4L, 5L), zxidsOfRange(1, 5));
    }

    @Test
    void valuesFromBeforeAGapNeedConsent() {
        deletions.vanished(new Moment(7, 0), new Moment(20, 1000), 5, true);
        assertAsks("vanished in a gap");
    }
}
