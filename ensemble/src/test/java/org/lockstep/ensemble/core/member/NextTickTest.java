package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.fsync.FsyncPolicy;

class NextTickTest {
    /** A tick after its deadline counts as a pause of this process, and pauses raise the lag timeout. */
    @Test
    void anOverdueFsyncSetsNoDeadlineInThePast() {
        Bench bench = new Bench(EnsembleOptions.of(Bench.ids(3), FsyncPolicy.NO_SYNC, new UUID(9, 9)), 3);
        bench.run(2000);
        long now = bench.nowNanos() + 150 * Bench.MILLI;
        bench.members.forEach(member -> member.advance(now));
        bench.submit(0, 7);
        bench.settle();
        assertEquals(now, bench.members.get(0).nextTickAt());
    }
}
