package org.lockstep.replica.space;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.catchup.CatchUpSpace;
import org.lockstep.replica.space.Missed.Refusal;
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
    private final StateSizes sizes;
    private Supplier<FreeSpace> freeSpace = () -> FreeSpace.UNLIMITED;
    private Allowance allowance = Allowance.USUAL;
    private Refusal refusal = Refusal.NONE;
    private long refusedInViewId;

    private FreeSpace lastMeasurement = FreeSpace.UNLIMITED;
    /** Feeds that were admitted since the last measurement, and just before it. It may show none of them yet. */
    private long admittedBytes;

    private long admittedEarlierBytes;

    public Headroom(RunningCore current, StateSizes sizes) {
        this.current = current;
        this.sizes = sizes;
    }

    /** @param measurements returns a new object for each measurement */
    void connect(Supplier<FreeSpace> measurements) {
        freeSpace = measurements;
    }

    FreeSpace space() {
        return freeSpace.get();
    }

    void setAllowance(Allowance next) {
        allowance = next;
    }

    Missed missed() {
        FreeSpace space = space();
        Collection<Integer> voterIds = current.core().status().countedVoterIds();
        return new Missed(
                sizes.growthBytes(voterIds, space.livesOffReserve()) - space.stateOnlyBytes(),
                sizes.leastLogBytes(voterIds),
                refusedInViewId == decidedViewId() ? refusal : Refusal.NONE);
    }

    private boolean fits(long bytes) {
        return bytes <= allowance.availableBytes(space());
    }

    /** Rule S20. */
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
        boolean admits = fits(allowance.growthBytes())
                && fits(COPIES * (bytes + admittedBytes + admittedEarlierBytes) + unwrittenBytes);
        admittedBytes += admits ? bytes : 0;
        return admits;
    }

    @Override
    public boolean mayFetchBase() {
        return LowDiskRules.mayFetchBase(allowance, space(), missed());
    }

    @Override
    public Base beginBase() {
        return new IncomingBase();
    }

    /** Rule S21. None of it is applied before the view has begun, so the space for that must be left. */
    private final class IncomingBase implements Base {
        private final BaseSize size = new BaseSize();
        private final long availableAtStart = allowance.availableBytes(space());
        private final long logOnlyBytes = space().logOnlyBytes();
        private long storedBytes;
        private long logGrowthBytes;
        private long logReusableBytes;
        private long neededBytes;

        @Override
        public boolean admits(List<LogRange> parts) {
            parts.forEach(size::add);
            long bytes = size.bytes();
            Missed missed = missed();
            long applyBytes = Math.max(missed.growthBytes(), allowance.isLastResort() ? growthBesideLog() : bytes);
            long logBytes = logGrowthBytes + Math.max(0, bytes - storedBytes - logReusableBytes);
            neededBytes = besideState(logBytes) + applyBytes;
            boolean restFits = fits(applyBytes) && fits(LowDiskRules.leastBaseBytes(space(), missed));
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
        refusal = bytes == 0 && !isBase ? Refusal.NONE : new Refusal(bytes, isBase, allowance.isLastResort());
        refusedInViewId = decidedViewId();
    }

    private long decidedViewId() {
        ViewRecord decided = current.core().status().decided();
        return decided == null ? 0 : decided.viewId();
    }
}
