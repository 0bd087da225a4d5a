package org.lockstep.replica.space;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.catchup.CatchUpSpace;
import org.lockstep.replica.view.RunningCore;

/**
 * Answers whether what a server is about to store from outside the view fits on its disk. Every feed and every part of
 * a view's base passes through here first. The answer comes from the free space and from sizes alone, so it is the same
 * after a restart. On the main event loop.
 *
 * <p>The store checks a copy of a whole state itself, because only it can read the size in the copy's header.
 */
@NullMarked
public final class Headroom implements CatchUpSpace {
    /** A write takes space in the log, and again in the state. */
    private static final int COPIES = 2;

    private final RunningCore current;
    private Supplier<FreeSpace> freeSpace = () -> FreeSpace.UNLIMITED;
    private boolean usesLastQuarter;
    private boolean isLastResort;
    private LongSupplier stateGrowth = () -> 0;
    private LongSupplier leastBacklog = () -> 0;
    private long growthBytes;
    private long refusedBytes;
    private long refusedInViewId;
    private boolean wasRefusedAsLastResort;
    private boolean wasBaseRefused;

    private FreeSpace lastMeasurement = FreeSpace.UNLIMITED;
    /** Feeds that were admitted since the last measurement, and just before it. It may show none of them yet. */
    private long admittedBytes;

    private long admittedEarlierBytes;

    public Headroom(RunningCore current) {
        this.current = current;
    }

    /** @param measurements returns a new object for each measurement */
    void connect(Supplier<FreeSpace> measurements) {
        freeSpace = measurements;
    }

    FreeSpace space() {
        return freeSpace.get();
    }

    void setUsesLastQuarter(boolean value) {
        usesLastQuarter = value;
    }

    /** @param bytes by how much the state is expected to grow until this server has caught up */
    void setStateGrowth(LongSupplier bytes) {
        stateGrowth = bytes;
    }

    /** @param bytes the least size of the log from this server's state to the newest one */
    void setLeastBacklog(LongSupplier bytes) {
        leastBacklog = bytes;
    }

    /** Whether that growth must fit before any of the backlog is stored. To be called with every tick. */
    void setChecksGrowth(boolean value) {
        growthBytes = value ? stateGrowth.getAsLong() : 0;
    }

    /** While this is set, repeated overwrites in a base need space only in the log. */
    void setLastResort(boolean value) {
        isLastResort = value;
    }

    /** How much this server may still store. Negative if it has already stored more. */
    long availableBytes() {
        return usesLastQuarter ? space().usableBytes() : space().spareBytes();
    }

    /** The least that catching up is known to need. A refusal lapses with its view, whose base may never be needed. */
    long neededBytes() {
        boolean isStillRefused = refusedInViewId == decidedViewId() && (wasRefusedAsLastResort || !isLastResort);
        long bytes = Math.max(growthBytes, isStillRefused ? refusedBytes : 0);
        return isBaseRefused() ? Math.max(bytes, leastBaseBytes()) : bytes;
    }

    /** Only then is it known that catching up takes a base. Feeds or a state copy may need less space. */
    private boolean isBaseRefused() {
        return wasBaseRefused && refusedInViewId == decidedViewId();
    }

    /** The least that the rest of a base needs. All of the log's file may be free, or may hold some of it already. */
    private long leastBaseBytes() {
        FreeSpace space = space();
        long logBytes = Math.max(0, leastBacklog.getAsLong() - space.logFileBytes());
        return space.isOneDisk() ? logBytes + stateGrowth.getAsLong() : Math.max(0, logBytes - space.logOnlyBytes());
    }

    Missed missed() {
        Missed.Refusal refusal = refusedInViewId == decidedViewId()
                ? new Missed.Refusal(refusedBytes, wasBaseRefused, wasRefusedAsLastResort)
                : Missed.Refusal.NONE;
        return new Missed(stateGrowth.getAsLong(), leastBacklog.getAsLong(), refusal);
    }

    Allowance allowance() {
        return new Allowance(
                usesLastQuarter ? Allowance.Floor.VOTE : Allowance.Floor.QUARTER_OF_RESERVE, isLastResort, growthBytes);
    }

    boolean fits(long bytes) {
        return bytes <= availableBytes();
    }

    @Override
    public boolean admitsFeed(long bytes, long unwrittenBytes) {
        if (bytes == 0) {
            return true;
        }
        if (space() != lastMeasurement) {
            lastMeasurement = space();
            admittedEarlierBytes = admittedBytes;
            admittedBytes = 0;
        }
        setRefused(fits(COPIES * bytes) ? 0 : COPIES * bytes, false);
        boolean admits =
                fits(growthBytes) && fits(COPIES * (bytes + admittedBytes + admittedEarlierBytes) + unwrittenBytes);
        admittedBytes += admits ? bytes : 0;
        return admits;
    }

    @Override
    public boolean mayFetchBase() {
        // Asking takes no more space than a vote, and shows whether releasing the reserve file would be in vain.
        long creditBytes = !isBaseRefused() && fits(0) ? space().releasableBytes() : 0;
        return neededBytes() == 0 || fits(neededBytes() - creditBytes);
    }

    @Override
    public Base beginBase() {
        return new IncomingBase();
    }

    /** None of it is applied before the view has begun, so the space for that must be left. */
    private final class IncomingBase implements Base {
        private final BaseSize size = new BaseSize();
        private final long availableAtStart = availableBytes();
        private final long logOnlyBytes = space().logOnlyBytes();
        private long storedBytes;
        private long logGrowthBytes;
        private long logReusableBytes;
        private long neededBytes;

        @Override
        public boolean admits(List<LogRange> parts) {
            parts.forEach(size::add);
            long bytes = size.bytes();
            long applyBytes = Math.max(stateGrowth.getAsLong(), isLastResort ? growthBesideLog() : bytes);
            long logBytes = logGrowthBytes + Math.max(0, bytes - storedBytes - logReusableBytes);
            neededBytes = besideState(logBytes) + applyBytes;
            boolean restFits = fits(applyBytes) && fits(leastBaseBytes());
            boolean admits = bytes == 0 || neededBytes <= availableAtStart && restFits;
            // The next attempt reuses what this one has taken.
            setRefused(admits ? 0 : neededBytes - besideState(logGrowthBytes), !admits);
            return admits;
        }

        /** The part of the log's growth for which the log has no space of its own. */
        private long besideState(long logBytes) {
            return Math.max(0, logBytes - logOnlyBytes);
        }

        /** The part of the base's growth for which the state has no space of its own. */
        private long growthBesideLog() {
            return Math.max(0, size.growthBytes() - space().stateOnlyBytes());
        }

        @Override
        public long spareBytes() {
            return availableAtStart - neededBytes;
        }

        @Override
        public void stored(long bytes, long grownBytes, long reusableBytes) {
            storedBytes += bytes;
            logGrowthBytes += grownBytes;
            logReusableBytes = reusableBytes;
        }
    }

    private void setRefused(long bytes, boolean isBase) {
        refusedBytes = bytes;
        wasBaseRefused = isBase;
        refusedInViewId = decidedViewId();
        wasRefusedAsLastResort = isLastResort;
    }

    private long decidedViewId() {
        ViewRecord decided = current.core().status().decided();
        return decided == null ? 0 : decided.viewId();
    }
}
