package org.lockstep.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryShareTest {
    private static final long BYTES = 100_000_000;

    private static long sum(ToLongFunction<MemoryShare> size) {
        return Stream.of(MemoryShare.values()).mapToLong(size).sum();
    }

    @Test
    void theSharesLeaveATenthOfTheHeapFree() {
        long total = sum(share -> share.ofHeap(BYTES));
        assertTrue(total <= BYTES / 10 * 9, total + " bytes");
    }

    @Test
    void theSharesLeaveHalfOfDirectMemoryFree() {
        long total = sum(share -> share.ofDirect(BYTES));
        assertTrue(total <= BYTES / 2, total + " bytes");
    }

    @Test
    void theDefaultSettingsAddUpToTheShares() {
        assertEquals(
                sum(share -> share.ofHeap(BYTES)),
                MemoryShare.heapTotal(
                        BYTES,
                        MemoryShare.CACHE.ofHeap(BYTES),
                        MemoryShare.WATCHES.ofHeap(BYTES),
                        MemoryShare.EPHEMERALS.ofHeap(BYTES)));
    }
}
