package org.lockstep.frontend.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueBudgetTest {
    /** The estimate has room for uncompressed references, and for the padding of a body. */
    @Test
    void aWaitingRequestIsChargedWhatItTakesOfTheHeap() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        QueueBudget budget = new QueueBudget(Long.MAX_VALUE);
        Request[] waiting = new Request[100_000];
        byte[][] bodies = new byte[waiting.length][];

        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < waiting.length; i++) {
            waiting[i] = new Request(null);
            bodies[i] = new byte[0];
            budget.count(waiting[i], 1);
        }
        long used = threads.getCurrentThreadAllocatedBytes() - before;

        assertEquals(used, budget.usedBytes(), 0.25 * budget.usedBytes());
        Reference.reachabilityFence(List.of(waiting, bodies));
    }
}
