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
                        MemoryShare.defaultLimit(BYTES),
                        MemoryShare.defaultLimit(BYTES)));
    }

    @Test
    void changesGiveWayOnlyAfterTheCache() {
        long full = MemoryShare.sharedLimit(BYTES, MemoryShare.defaultLimit(BYTES), MemoryShare.defaultLimit(BYTES));
        assertEquals(BYTES / 100 * 40, full);
        assertEquals(BYTES / 5, MemoryShare.changesBeside(0, BYTES / 100 * 30, BYTES));
        assertEquals(BYTES / 10, MemoryShare.changesBeside(0, full, BYTES));
    }
}
