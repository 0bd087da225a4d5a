package org.lockstep.ensemble.core.following;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.fsync.FsyncPolicy;

/** The failure timeout is 1000 ms here. */
class DiskProbeTest {
    private final Context context = new Context(new MemberId(1, new UUID(1, 0), 1),
            EnsembleOptions.of(List.of(1, 2, 3), FsyncPolicy.DURABLE, new UUID(9, 9)));
    private final DiskProbe probe = new DiskProbe(context);

    private void at(long millis) {
        while (context.now < millis * Bench.MILLI) {
            context.advance(context.now + Bench.MILLI);
        }
        probe.tick();
    }

    private long flushes() {
        return context.out.list().stream().filter(effect -> effect instanceof Effect.FlushAll flush && flush.isProbe()).count();
    }

    /** The flush of the last probe ends at the first time, and its commit at the second. */
    private void answer(long flushedMillis, long committedMillis) {
        long token = context.out.flushToken();
        at(flushedMillis);
        probe.flushedAll(token - 1);
        at(committedMillis);
        probe.flushedAll(token);
    }

    private void hearLimit(long millis) {
        context.peers.heard(new MemberId(2, new UUID(2, 0), 1));
        context.peers.livesIn(2, 1, false);
        context.peers.of(2).commitLimitNanos = millis * Bench.MILLI;
    }

    @Test
    void aDiskThatAnswersIsAskedNowAndThen() {
        at(0);
        assertEquals(1, flushes());
        assertFalse(probe.answers(), "it was asked, and has not answered");
        answer(400, 400);
        assertTrue(probe.answers());
        at(499);
        assertEquals(1, flushes());
        at(500);
        assertEquals(2, flushes());
        at(1399);
        assertTrue(probe.answers());
    }

    @Test
    void aDiskThatIsStuckIsAskedOnceAndSoonCountsForNothing() {
        at(0);
        answer(0, 0);
        at(500);
        at(999);
        assertTrue(probe.answers());
        probe.postpone();
        at(1000);
        assertFalse(probe.answers());
        assertFalse(probe.works());
        at(60_000);
        assertFalse(probe.answers());
        assertEquals(2, flushes());
    }

    @Test
    void anAnswerThatIsTooLateIsNone() {
        at(0);
        answer(0, 1000);
        assertFalse(probe.answers());
        assertTrue(probe.works());
        at(5499);
        assertEquals(1, flushes(), "a slow disk gets a rest");
        at(5500);
        assertEquals(2, flushes());
        probe.flushedAll(2);
        assertFalse(probe.answers(), "that was said before");
        answer(5500, 6400);
        assertTrue(probe.answers());
    }

    @Test
    void onlyTheCommitIsComparedWithTheMembersLimit() {
        at(0);
        answer(300, 450);
        assertFalse(probe.isSlow(), "no member has sent a limit");
        hearLimit(200);
        assertFalse(probe.isSlow());
        hearLimit(100);
        assertTrue(probe.isSlow());
    }

    /** Any disk has such outliers, and each would start the standby's probation again. */
    @Test
    void oneSlowCommitAfterAFastOneIsNoSlowDisk() {
        at(0);
        answer(0, 0);
        at(500);
        answer(500, 650);
        hearLimit(100);
        assertFalse(probe.isSlow());
        at(2000);
        answer(2000, 2150);
        hearLimit(100);
        assertTrue(probe.isSlow());
    }

    @Test
    void aViewChangeHasTheDiskToItself() {
        at(0);
        answer(0, 0);
        for (long millis = 100; millis < 5000; millis += 100) {
            probe.postpone();
            at(millis);
        }
        assertEquals(1, flushes());
        assertTrue(probe.works());
        at(5400);
        assertEquals(2, flushes());
    }

    @Test
    void aLaterFlushAnswersToo() {
        at(0);
        probe.flushedAll(context.out.flushAll());
        assertTrue(probe.answers());
    }

    @Test
    void whoSleptWasNotLeftAloneByItsDisk() {
        at(0);
        context.advance(5000 * Bench.MILLI);
        probe.flushedAll(context.out.flushToken());
        assertTrue(probe.answers());
    }
}
