package org.lockstep.replica.catchup;

import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the other servers how fast this voter takes in the state and the log while it is behind
 * ({@link CatchUpPacing}). Observers and standbys must know too, because members do not slow what they forward. A
 * standby that falls behind says nothing: it left the view so that writes would not wait for it. On the main event
 * loop.
 */
@NullMarked
public final class CatchUpReports {
    /** How often {@link #tick} is to be called. */
    public static final long INTERVAL_MILLIS = 500;
    /** Most voters catch up before this many intervals have passed. */
    private static final int QUIET_INTERVALS = 1;

    private final Notes notes;
    private final LongSupplier nanoTime;
    private long bytes;
    private long tickedAt;
    private int intervalsBehind;
    private boolean hasServed;

    public CatchUpReports(Notes notes, LongSupplier nanoTime) {
        this.notes = notes;
        this.nanoTime = nanoTime;
        tickedAt = nanoTime.getAsLong();
    }

    /** This much of a state has arrived, or of the log has been applied. */
    public void tookIn(int count) {
        bytes += count;
    }

    /** A new incarnation begins. */
    public void reset() {
        hasServed = false;
    }

    /** @param isBehind whether this voter follows a member, and is not close to the end of its log */
    public void tick(boolean serves, boolean isBehind, Supplier<Set<Integer>> otherServerIds) {
        long now = nanoTime.getAsLong();
        long bytesPerSecond = (long) (bytes * 1e9 / Math.max(1, now - tickedAt));
        bytes = 0;
        tickedAt = now;
        hasServed |= serves;
        intervalsBehind = isBehind && !hasServed ? intervalsBehind + 1 : 0;
        if (intervalsBehind > QUIET_INTERVALS) {
            for (int serverId : otherServerIds.get()) {
                notes.sendCatchUpRate(serverId, bytesPerSecond);
            }
        }
    }
}
