package org.lockstep.store.lsm;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.NullMarked;

/** Guesses how much of the state the operating system can cache. */
@NullMarked
final class PageCache {
    private PageCache() {}

    /** Three quarters of the memory outside the heap, within the container's limit. */
    static long bytes() {
        long heapBytes = Runtime.getRuntime().totalMemory();
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? Math.max(0, system.getTotalMemorySize() - heapBytes) / 4 * 3
                : heapBytes;
    }
}
