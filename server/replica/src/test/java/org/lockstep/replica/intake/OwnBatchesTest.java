package org.lockstep.replica.intake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.lockstep.state.BatchReader;
import org.lockstep.wire.OpCode;

/** What goes into one slot. */
class OwnBatchesTest {
    private static final byte[] BODY = new byte[10];
    private static final int IDS_BYTES = 16_000;

    private final OwnBatches own = new OwnBatches(new ThreadLoop("unused", (what, cause) -> {}),
            new EnsembleClock(System::nanoTime, System::currentTimeMillis), new ReplicaMetrics(new MetricRegistry()));

    private void add(byte[] ids) {
        own.add(reply -> {}, OpCode.SYNC, 1, 0, 1, ids, BODY, 0, BODY.length);
    }

    @Test
    void identitiesCountAsTheBodyDoes() {
        int requests = 200;
        for (int i = 0; i < requests; i++) {
            add(new byte[IDS_BYTES]); // of different connections, so each travels
        }
        assertEquals(requests * (long) (IDS_BYTES + BODY.length), own.outstandingBytes());
        int found = 0;
        while (own.hasNext()) {
            byte[] batch = own.takeNext();
            assertTrue(batch.length <= OwnBatches.BATCH_BYTES_MAX + 100, batch.length + " bytes");
            found += BatchReader.countOf(batch);
        }
        assertEquals(requests, found);
    }

    @Test
    void identitiesOfOneConnectionTravelOnce() {
        byte[] ids = new byte[IDS_BYTES];
        for (int i = 0; i < 1000; i++) {
            add(ids);
        }
        assertTrue(own.takeNext().length < 4 * IDS_BYTES);
        assertTrue(!own.hasNext());
    }

    /** What is in flight may be applied in one go. */
    @Test
    void multisWaitForThoseInFlight() {
        byte[] multi = new byte[OwnBatches.MULTI_BYTES_MAX / 2];
        for (int i = 0; i < 3; i++) {
            own.add(reply -> {}, OpCode.MULTI, 1, 0, i, new byte[0], multi, 0, multi.length);
        }
        byte[] first = own.takeNext();
        assertTrue(own.hasNext());
        own.takeNext();
        assertFalse(own.hasNext(), "two of them are as much as may be in flight");
        own.delivered(new Slot(new Position(1, 0, 0), first));
        assertTrue(own.hasNext());
    }
}
