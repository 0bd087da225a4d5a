package org.lockstep.fsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FlushPlanTest {
    private final FlushPlan<Integer> plan = new FlushPlan<>(FsyncPolicy.NO_SYNC, 100);

    @Test
    void aFlushIsDueForSoManyBytesSinceTheLast() {
        plan.secured(99);
        assertFalse(plan.isDue());
        plan.secured(1);
        assertTrue(plan.isDue());
        plan.requested(1, 0);
        assertFalse(plan.isDue(), "it is under way");
        plan.secured(100);
        assertTrue(plan.isDue());
    }

    @Test
    void whatIsSecuredByItsFlushIsNeverBehind() {
        FlushPlan<Integer> durable = new FlushPlan<>(FsyncPolicy.DURABLE, 100);
        durable.secured(1000);
        assertFalse(durable.isDue());
        assertEquals(0, durable.unflushedBytes());
    }

    @Test
    void bytesAreBehindUntilTheirFlushIsDone() {
        plan.secured(100);
        plan.requested(4, 0);
        plan.secured(30);
        assertEquals(130, plan.unflushedBytes());
        plan.flushed(3);
        assertEquals(130, plan.unflushedBytes());
        plan.flushed(4);
        assertEquals(30, plan.unflushedBytes());
    }

    /** As happens on a busy server: the core asks for a flush of what is stable, which is applied a part at a time. */
    @Test
    void whatIsAppliedBehindItsFlushIsNoBacklog() {
        plan.secured(10);
        plan.requested(9, 500);
        plan.flushed(9);
        plan.secured(500);
        assertEquals(0, plan.unflushedBytes(), "no other flush comes before something else is written");
        assertFalse(plan.isDue());
        plan.secured(3);
        assertEquals(3, plan.unflushedBytes());
    }

    @Test
    void oneFlushMayCoverSeveralRequests() {
        plan.secured(10);
        plan.requested(1, 0);
        plan.secured(10);
        plan.requested(2, 0);
        plan.flushed(2);
        assertEquals(0, plan.unflushedBytes());
    }
}
