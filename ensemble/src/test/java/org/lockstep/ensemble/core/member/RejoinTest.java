package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Role;
import org.lockstep.fsync.FsyncPolicy;

class RejoinTest {
    private static final long FAILURE_TIMEOUT_MILLIS = 10_000;

    @Test
    void aLongFailureTimeoutDoesNotDelayTheReturnOfARestartedVoter() {
        Bench bench = new Bench(options(), 3);
        bench.run(2 * FAILURE_TIMEOUT_MILLIS);
        assertEquals(3, viewSize(bench));

        bench.silence(2);
        for (long millis = 0; millis < 2 * FAILURE_TIMEOUT_MILLIS && viewSize(bench) == 3; millis += 10) {
            bench.run(10);
        }
        assertEquals(2, viewSize(bench));

        bench.restart(2);
        bench.run(1000);
        assertEquals(Role.MEMBER, bench.members.get(2).status().role());
    }

    private static int viewSize(Bench bench) {
        return bench.members.get(0).status().decided().members().size();
    }

    private static EnsembleOptions options() {
        EnsembleOptions defaults = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9));
        long failureTimeoutNanos = FAILURE_TIMEOUT_MILLIS * Bench.MILLI;
        return new EnsembleOptions(
                Bench.ids(3),
                FsyncPolicy.DURABLE,
                defaults.heartbeatNanos(),
                failureTimeoutNanos,
                3 * failureTimeoutNanos,
                defaults.restartGraceNanos(),
                defaults.flushIntervalNanos(),
                failureTimeoutNanos / 2,
                defaults.minView(),
                defaults.bootstrapExpect(),
                defaults.windowSlots(),
                defaults.windowBytes(),
                defaults.slotBytesMax(),
                defaults.ensembleId());
    }
}
