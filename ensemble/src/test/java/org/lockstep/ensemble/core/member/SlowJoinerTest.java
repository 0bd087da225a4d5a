package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Message;

/**
 * A server comes back, and its disk is quick; but each attempt to admit it begins with a connection for the base, whose handshakes
 * take long on a starved machine or a long way. The failure timeout is 1000 ms here.
 */
class SlowJoinerTest {
    private final Bench bench = new Bench(3);

    private void comeBack(long baseMillis) {
        bench.run(1000);
        bench.silence(2);
        bench.run(3000);
        Map<Long, Long> firstReadyNanos = new HashMap<>();
        bench.lost = message -> message instanceof Message.JoinReady ready
                && bench.nowNanos() - firstReadyNanos.computeIfAbsent(ready.viewId(), viewId -> bench.nowNanos()) < baseMillis * Bench.MILLI;
        bench.replace(2);
    }

    private List<String> notes(String words) {
        return bench.effects.stream().filter(Effect.Note.class::isInstance).map(note -> ((Effect.Note) note).text())
                .filter(text -> text.contains(words)).toList();
    }

    @Test
    void whoWasTooLateGetsMoreTimeAtTheNextAttempt() {
        comeBack(1500);
        bench.run(20_000);

        assertEquals(3, bench.members.get(0).status().view().members().size());
        assertEquals(2, notes("gave up waiting for server 3").size(), "once for each of the two members");
    }

    /** The view stands still meanwhile, so there is a bound. */
    @Test
    void whoNeedsStillMoreIsTriedSeldomAndBothSidesSaySo() {
        comeBack(2200);
        bench.run(120_000);

        assertEquals(2, bench.members.get(0).status().view().members().size());
        int attempts = notes("is coordinating").size();
        assertTrue(attempts < 20, attempts + " attempts");
        assertTrue(notes("gave up waiting for server 3, which did not store the catch-up data").size() >= 3, notes("").toString());
        assertEquals(4, notes("has caught up and is asking to be admitted").size(), "after 10, 20, 40 and 80 s");
    }

    @Test
    void aJoinerThatDiesIsNoReasonToRaiseTheTimeout() {
        comeBack(0);
        bench.lost = message -> {
            if (message instanceof Message.JoinReady) {
                bench.silence(2);
            }
            return message instanceof Message.JoinReady;
        };
        bench.run(20_000);

        assertEquals(List.of(), notes("raise failureTimeout"));
        assertEquals(1, notes("because it stopped responding while it was joining").size(), notes("").toString());
    }

    @Test
    void whoStaysOutsideSaysWhatItWaitsFor() {
        comeBack(0);
        bench.stuck = 2;
        bench.run(11_000);
        assertEquals(1, notes("has been without a view for 10 s: an fsync on its disk").size(), notes("").toString());

        bench.silence(0);
        bench.silence(1);
        bench.run(10_000);
        assertEquals(1, notes("for 20 s: writes need 2 of the voters [1, 2, 3], but servers [1, 2] cannot be reached").size(),
                notes("").toString());
    }
}
