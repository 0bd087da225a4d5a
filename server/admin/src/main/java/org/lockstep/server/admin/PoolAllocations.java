package org.lockstep.server.admin;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Map;
import java.util.TreeMap;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.NullMarked;

/**
 * Sums the growth of each JVM memory pool, as seen before and after every garbage collection. It starts when it is
 * first read, so a server that nobody monitors pays nothing.
 */
@NullMarked
final class PoolAllocations {
    private static final PoolAllocations INSTANCE = start();

    private final Map<String, Long> allocated = new TreeMap<>();
    private final Map<String, Long> lastUsed = new TreeMap<>();

    private PoolAllocations() {}

    private static PoolAllocations start() {
        PoolAllocations pools = new PoolAllocations();
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            pools.observe(pool.getName(), pool.getUsage());
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((notification, unused) -> pools.collected(notification), null, null);
            }
        }
        return pools;
    }

    /** Bytes by the name of the pool. */
    static Map<String, Long> totals() {
        synchronized (INSTANCE) {
            return new TreeMap<>(INSTANCE.allocated);
        }
    }

    private void collected(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            GcInfo collection = GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                    .getGcInfo();
            collection.getMemoryUsageBeforeGc().forEach(this::observe);
            collection.getMemoryUsageAfterGc().forEach(this::observe);
        }
    }

    private synchronized void observe(String pool, MemoryUsage usage) {
        long growth = usage.getUsed() - lastUsed.getOrDefault(pool, 0L);
        lastUsed.put(pool, usage.getUsed());
        allocated.merge(pool, Math.max(0, growth), Long::sum);
    }
}
