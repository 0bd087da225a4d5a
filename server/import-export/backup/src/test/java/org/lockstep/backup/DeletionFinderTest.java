package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a deletion begins among other traffic, over longer times than a test with a server can take. */
class DeletionFinderTest {
    private static final long APP = 1;
    private static final long CONSUMER = 2;
    private static final long OPERATOR = 3;

    private final DeletionFinder finder = new DeletionFinder();
    private long zxid;
    private long millis;

    @Test
    void joinsSessionsAcrossMinutesAndHeartbeats() {
        for (int part = 0; part < 30; part++) {
            deleteMany(OPERATOR + part, "/app/" + part + "/", 10);
            for (int second = 0; second < 300; second++) {
                finder.written(APP, "/app/heartbeat", ++zxid, false);
                millis += 1000;
            }
        }
        delete(OPERATOR, "/app/heartbeat");
        delete(OPERATOR, "/app");
        assertEquals(List.of(1L), starts());
        Deletion deletion = finder.finish().get(0);
        assertEquals(302, deletion.znodes());
        assertEquals(1, deletion.laterWrites());
        assertTrue(deletion.isComplete());
    }

    @Test
    void aLongPauseSeparatesDeletions() {
        deleteMany(OPERATOR, "/app/old", 5);
        millis += DeletionFinder.PAUSE_MILLIS + 1;
        deleteMany(OPERATOR, "/app/n", 100);
        assertEquals(List.of(1L, 6L), starts());
    }

    @ParameterizedTest
    @ValueSource(longs = {APP, OPERATOR})
    void anEarlierDeleteDoesNotCostTheWritesAfterIt(long session) {
        delete(OPERATOR, "/app/obsolete");
        millis += 60_000;
        finder.written(APP, "/app/n7", ++zxid, false);
        deleteMany(session, "/app/n", 100);
        delete(session, "/app");
        assertEquals(List.of(1L, 3L), starts());
    }

    @ParameterizedTest
    @ValueSource(longs = {APP, CONSUMER})
    void aBusyQueueNeitherHidesNorExtendsASlowDeletion(long consumer) {
        useQueue(consumer);
        long first = zxid + 1;
        for (int i = 0; i < 20; i++) {
            delete(OPERATOR, "/app/n" + i);
            useQueue(consumer);
        }
        delete(OPERATOR, "/app");
        assertEquals(List.of(first), starts());
    }

    @Test
    void aRestoreSeparatesTwoPartialDeletions() {
        deleteMany(OPERATOR, "/app/n", 10);
        for (int i = 0; i < 10; i++) {
            finder.written(APP, "/app/n" + i, ++zxid, true);
        }
        deleteMany(OPERATOR + 1, "/app/n", 10);
        assertEquals(List.of(1L, 21L), starts());
    }

    @Test
    void aSessionThatDeletesWhatWasRestoredStartsAnotherDeletion() {
        deleteMany(OPERATOR, "/app/n", 10);
        for (int i = 0; i < 10; i++) {
            finder.written(APP, "/app/n" + i, ++zxid, true);
        }
        deleteMany(OPERATOR, "/app/n", 10);
        delete(OPERATOR, "/app");
        List<Long> starts = starts();
        assertEquals(21, starts.get(starts.size() - 1));
    }

    @Test
    void anEarlierDeleteInTheSameSessionDoesNotHideTheFirstZnodes() {
        delete(OPERATOR, "/app/obsolete");
        for (int i = 0; i < 10; i++) {
            finder.written(APP, "/app/n" + i, ++zxid, true);
        }
        deleteMany(OPERATOR, "/app/n", 10);
        delete(OPERATOR, "/app");
        assertEquals(List.of(12L), starts());
    }

    @Test
    void aFewNewZnodesDoNotHideTheFirstAttempt() {
        deleteMany(OPERATOR, "/app/n", 3000);
        finder.written(APP, "/app/new", ++zxid, true);
        delete(OPERATOR, "/app/new");
        deleteMany(OPERATOR, "/app/d", 30);
        delete(OPERATOR, "/app");
        assertEquals(List.of(1L), starts());
    }

    private void useQueue(long consumer) {
        for (int i = 0; i < 1000; i++) {
            String item = "/app/queue/" + zxid;
            finder.written(APP, item, ++zxid, true);
            delete(consumer, item);
        }
    }

    private void deleteMany(long session, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            delete(session, prefix + i);
        }
    }

    private void delete(long session, String path) {
        Deletion.Start start = new Deletion.Start(Path.of("state.0"), ++zxid, ++millis, path);
        finder.deleted(session, path, millis, path.equals("/app"), () -> start);
    }

    private List<Long> starts() {
        return finder.finish().stream().map(deletion -> deletion.start().zxid()).toList();
    }
}
