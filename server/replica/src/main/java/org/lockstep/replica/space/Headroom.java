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
                sizes.growthBytes(voterIds) - space.stateOnlyBytes(),
                sizes.leastLogBytes(voterIds),
                refusedInViewId == decidedViewId() ? refusal : Refusal.NONE);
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
        FreeSpace space = lastMeasurement;
        setRefusal(LowDiskRules.fitsFeed(bytes, 0, allowance, space) ? Refusal.NONE : new Missed.Feed(bytes));
        boolean admits = allowance.growthBytes() <= allowance.availableBytes(space)
                && LowDiskRules.fitsFeed(
                        bytes + admittedBytes + admittedEarlierBytes, unwrittenBytes, allowance, space);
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

    private final class IncomingBase implements Base {
        private final BaseSize size = new BaseSize();
        /** Later measurements may or may not show what this attempt has stored. */
        private final FreeSpace spaceAtStart = space();

        private long storedBytes;
        private long logGrowthBytes;
        private long logReusableBytes;
        private long spareBytes;
        private boolean isRefused;

        @Override
        public boolean admits(List<LogRange> parts) {
            parts.forEach(size::add);
            spareBytes = spareBeside(logGrowthBytes + unstoredLogBytes(), spaceAtStart);
            // The second check is for other programs that fill the disk meanwhile.
            isRefused |= size.bytes() > 0 && (spareBytes < 0 || spareBeside(0, space()) < 0);
            if (!isRefused) {
                setRefusal(Refusal.NONE);
            }
            return !isRefused;
        }

        private long spareBeside(long logBytes, FreeSpace space) {
            return allowance.availableBytes(space) - LowDiskRules.baseBytes(base(logBytes), allowance, space, missed());
        }

        private Missed.Base base(long logBytes) {
            return new Missed.Base(size.bytes(), logBytes, size.peakBytes());
        }

        private long unstoredLogBytes() {
            return Math.max(0, size.bytes() - storedBytes - logReusableBytes);
        }

        @Override
        public long spareBytes() {
            return spareBytes;
        }

        @Override
        public void ended() {
            if (isRefused) {
                setRefusal(base(unstoredLogBytes())); // the next attempt reuses what this one has taken
            }
        }

        @Override
        public void stored(long bytes, long grownBytes, long reusableBytes) {
            storedBytes += bytes;
            logGrowthBytes += grownBytes;
            logReusableBytes = reusableBytes;
        }
    }

    private void setRefusal(Refusal next) {
        refusal = next;
        refusedInViewId = decidedViewId();
    }

    private long decidedViewId() {
        ViewRecord decided = current.core().status().decided();
        return decided == null ? 0 : decided.viewId();
    }
}
