package org.lockstep.ensemble.core;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The slots that a state has applied: all of the earlier views, and in its own view those up to an index of each
 * sender. The last slot alone does not describe them, because an outdated log can have that slot and lack an earlier
 * one of another sender.
 *
 * <p>Below feature level 8 a checkpoint records only its last slot, so {@code last} may lack some senders.
 *
 * @param last by rank, up to the highest rank that has a slot
 * @param endsView whether the state has begun a later view, so that it can apply no more slots of this one
 */
@NullMarked
public record AppliedSlots(long viewId, Trim last, boolean endsView) {
    public static final AppliedSlots NONE = at(Position.START);

    public AppliedSlots {
        int ranks = last.ranks();
        while (ranks > 0 && last.lastIndex(ranks - 1) < 0) {
            ranks--;
        }
        last = ranks == last.ranks() ? last : Trim.of(Arrays.copyOf(last.toArray(), ranks));
    }

    /** A state of which only the last slot is known. */
    public static AppliedSlots at(Position position) {
        long[] last = Trim.nothing(position.rank() + 1).toArray();
        last[position.rank()] = position.index();
        return new AppliedSlots(position.viewId(), Trim.of(last), false);
    }

    /** The last slot, or the beginning of the view. */
    public Position position() {
        return Position.of(viewId, last.lastOrder());
    }

    /** Whether this state can continue with a log that ends the view {@code endViewId} at {@code end}. */
    public boolean isWithin(long endViewId, Trim end) {
        if (viewId != endViewId) {
            return viewId < endViewId;
        }
        // After a restore, two views of different sizes can share an id.
        boolean hasEverySlot = last.ranks() <= end.ranks() && end.reaches(padded(end.ranks()));
        return hasEverySlot && (!endsView || end.lastOrder() == last.lastOrder());
    }

    /** Everything that this or {@code other} has, which must be of the same history. */
    public AppliedSlots union(AppliedSlots other) {
        if (viewId != other.viewId) {
            return viewId > other.viewId ? this : other;
        }
        int ranks = Math.max(last.ranks(), other.last.ranks());
        return new AppliedSlots(
                viewId, Trim.max(List.of(padded(ranks), other.padded(ranks))), endsView || other.endsView);
    }

    public AppliedSlots withEndsView(boolean value) {
        return new AppliedSlots(viewId, last, value);
    }

    /** What a release that knows only the last slot can be told. */
    public AppliedSlots lastSlotOnly() {
        return at(position()).withEndsView(endsView);
    }

    private Trim padded(int ranks) {
        long[] indexes = Arrays.copyOf(last.toArray(), ranks);
        Arrays.fill(indexes, last.ranks(), ranks, -1);
        return Trim.of(indexes);
    }

    @Override
    public String toString() {
        return last.ranks() == 0 ? position().toString() : "view " + viewId + " up to the indexes " + last;
    }

    /** Follows a state slot by slot, without allocating. */
    public static final class Tracker {
        private final long[] last = new long[Order.RANKS_MAX];
        private long viewId;
        private int ranks;
        private boolean endsView;

        public Tracker(AppliedSlots start) {
            viewId = start.viewId;
            ranks = start.last.ranks();
            endsView = start.endsView;
            System.arraycopy(start.last.toArray(), 0, last, 0, ranks);
        }

        /** @param next a slot, or the beginning of a view */
        public void add(Position next) {
            if (next.viewId() != viewId) {
                viewId = next.viewId();
                ranks = 0;
                endsView = false;
            }
            while (ranks <= next.rank()) {
                last[ranks++] = -1;
            }
            last[next.rank()] = Math.max(last[next.rank()], next.index());
        }

        public AppliedSlots get() {
            return new AppliedSlots(viewId, Trim.of(Arrays.copyOf(last, ranks)), endsView);
        }
    }
}
