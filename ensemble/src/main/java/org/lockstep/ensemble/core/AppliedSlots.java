package org.lockstep.ensemble.core;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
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
 * @param mayHaveSkipped whether it has applied a slot when the next view was already decided. It may then have passed
 *     over slots that the next view dropped.
 */
@NullMarked
public record AppliedSlots(long viewId, Trim last, boolean endsView, boolean mayHaveSkipped) {
    public static final AppliedSlots NONE = at(Position.START);

    public AppliedSlots {
        int ranks = last.ranks();
        while (ranks > 0 && last.lastIndex(ranks - 1) < 0) {
            ranks--;
        }
        last = ranks == last.ranks() ? last : Trim.of(Arrays.copyOf(last.toArray(), ranks));
    }

    public AppliedSlots(long viewId, Trim last, boolean endsView) {
        this(viewId, last, endsView, false);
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

    /**
     * Whether a log that ends this state's view at {@code end} may have a slot that the state has passed over. Senders
     * leave out indexes, so the ends alone cannot show that it has none.
     */
    public boolean mayHaveSkippedSlotOf(Trim end) {
        Trim own = padded(Math.max(last.ranks(), end.ranks()));
        return mayHaveSkipped
                && !endsView
                && IntStream.range(0, end.ranks())
                        .anyMatch(rank -> own.lastIndex(rank) < end.lastIndex(rank)
                                && Order.of(own.lastIndex(rank) + 1, rank) < last.lastOrder());
    }

    /** Everything that this or {@code other} has, which must be of the same history. */
    public AppliedSlots union(AppliedSlots other) {
        if (viewId != other.viewId) {
            return viewId > other.viewId ? this : other;
        }
        int ranks = Math.max(last.ranks(), other.last.ranks());
        return new AppliedSlots(
                viewId,
                Trim.max(List.of(padded(ranks), other.padded(ranks))),
                endsView || other.endsView,
                mayHaveSkipped || other.mayHaveSkipped);
    }

    public AppliedSlots withEndsView(boolean value) {
        return new AppliedSlots(viewId, last, value, mayHaveSkipped);
    }

    public AppliedSlots withMayHaveSkipped(boolean value) {
        return new AppliedSlots(viewId, last, endsView, value);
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
        private boolean mayHaveSkipped;

        public Tracker(AppliedSlots start) {
            viewId = start.viewId;
            ranks = start.last.ranks();
            endsView = start.endsView;
            mayHaveSkipped = start.mayHaveSkipped;
            System.arraycopy(start.last.toArray(), 0, last, 0, ranks);
        }

        /** As {@link #add(Position)}, on a server that knows the view {@code decidedViewId}. */
        public void add(Position next, long decidedViewId) {
            add(next);
            mayHaveSkipped |= decidedViewId > viewId && next.index() >= 0;
        }

        /** @param next a slot, or the beginning of a view */
        public void add(Position next) {
            if (next.viewId() != viewId) {
                viewId = next.viewId();
                ranks = 0;
                endsView = false;
                mayHaveSkipped = false;
            }
            while (ranks <= next.rank()) {
                last[ranks++] = -1;
            }
            last[next.rank()] = Math.max(last[next.rank()], next.index());
        }

        public AppliedSlots get() {
            return new AppliedSlots(viewId, Trim.of(Arrays.copyOf(last, ranks)), endsView, mayHaveSkipped);
        }
    }
}
