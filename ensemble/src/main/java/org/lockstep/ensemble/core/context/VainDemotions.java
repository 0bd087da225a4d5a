package org.lockstep.ensemble.core.context;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the recent demotions of stalled members that did not pay. A demotion gains the time for which the server
 * stalls as a standby, and costs two view changes.
 */
@NullMarked
final class VainDemotions {
    /** On fast disks, a view change mostly waits for a read lease to end. */
    private static final long VIEW_CHANGE_NANOS_MIN = 50_000_000;

    /** After this long without another one, one is forgotten. */
    private static final long MEMORY_NANOS = 600_000_000_000L;

    private static final int COUNT_MAX = 5;

    private final Context context;
    private final Map<Integer, Demotion> open = new TreeMap<>();
    private int count;
    private long countedAt;

    private static final class Demotion {
        long reportedAt;
        boolean hasLeft;
        long gainedNanos;
    }

    VainDemotions(Context context) {
        this.context = context;
    }

    /** This process has reported that member as stalled. */
    void reported(int serverId) {
        open.computeIfAbsent(serverId, id -> new Demotion()).reportedAt = context.now;
    }

    /** To be called for each other voter with every tick. {@code stalledNanos}: the tick's length if it is stalled. */
    void observe(int serverId, boolean isMember, long stalledNanos) {
        Demotion demotion = open.get(serverId);
        if (demotion != null && !isMember) {
            demotion.hasLeft = true;
            demotion.gainedNanos += stalledNanos;
        } else if (demotion != null && demotion.hasLeft) {
            open.remove(serverId);
            judge(demotion);
        } else if (demotion != null && context.now - demotion.reportedAt > context.options.failureTimeoutNanos()) {
            open.remove(serverId); // the other members did not agree
        }
    }

    private void judge(Demotion demotion) {
        if (demotion.gainedNanos < 2 * Math.max(VIEW_CHANGE_NANOS_MIN, context.diskPace.viewChangeNanos())) {
            count = Math.min(COUNT_MAX, count() + 1);
            countedAt = context.now;
        }
    }

    int count() {
        return (int) Math.max(0, count - (context.now - countedAt) / MEMORY_NANOS);
    }
}
