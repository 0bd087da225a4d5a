package org.lockstep.ensemble.core.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.ensemble.core.time.DoublingDelay;
import org.lockstep.fsync.FsyncPolicy;

class BackOffTest {
    private static final EnsembleOptions DEFAULTS = EnsembleOptions.of(List.of(1, 2, 3), FsyncPolicy.DURABLE, new UUID(9, 9));

    private static EnsembleOptions patience(long millis) {
        return new EnsembleOptions(DEFAULTS.voterIds(), DEFAULTS.policy(), DEFAULTS.heartbeatNanos(),
                DEFAULTS.failureTimeoutNanos(), DEFAULTS.slowTimeoutNanos(), DEFAULTS.restartGraceNanos(),
                DEFAULTS.flushIntervalNanos(), millis * Bench.MILLI, DEFAULTS.minView(), DEFAULTS.bootstrapExpect(),
                DEFAULTS.windowSlots(), DEFAULTS.windowBytes(), DEFAULTS.slotBytesMax(), DEFAULTS.ensembleId());
    }

    private static DoublingDelay afterFailures(int count, EnsembleOptions options) {
        return Stream.iterate(Succession.newBackOff(options), DoublingDelay::doubled).skip(count).findFirst().orElseThrow();
    }

    @Test
    void itDoublesWithEachFailure() {
        assertEquals(500 * Bench.MILLI, afterFailures(0, DEFAULTS).nanos());
        assertEquals(1000 * Bench.MILLI, afterFailures(1, DEFAULTS).nanos());
        assertEquals(2000 * Bench.MILLI, afterFailures(2, DEFAULTS).nanos());
    }

    @Test
    void impatientRivalsComeToWaitForSignsOfLifeToo() {
        EnsembleOptions options = patience(1);

        assertTrue(afterFailures(20, options).nanos() > 4 * options.resendNanos());
    }

    @Test
    void nobodyWaitsLongerThanAnAttemptCanTake() {
        assertEquals(4500 * Bench.MILLI, afterFailures(1000, DEFAULTS).nanos());
        assertEquals(4001 * Bench.MILLI, afterFailures(1000, patience(1)).nanos());
    }

    @Test
    void failuresBeyondTheLimitNeedNotBeTakenBack() {
        assertEquals(afterFailures(0, DEFAULTS), afterFailures(1000, DEFAULTS).halved(4));
        assertEquals(afterFailures(0, DEFAULTS), afterFailures(1000, DEFAULTS).halved(5));
    }
}
