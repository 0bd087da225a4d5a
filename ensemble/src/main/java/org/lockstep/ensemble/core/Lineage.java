package org.lockstep.ensemble.core;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The histories that a view descends from, oldest first; the last is its own. A restored disk has forgotten its votes,
 * so one view id can be decided twice. At least one of the two views then begins a new history, which tells them apart.
 */
@NullMarked
public record Lineage(List<History> histories) {
    /** Of a view below feature level 5, and of an ensemble's first view. */
    public static final Lineage NONE = new Lineage(List.of());

    /** Older histories are forgotten, and a server that is so far behind is trusted. */
    public static final int HISTORIES_MAX = 64;

    /** Which acknowledged writes a history may have given up when it began. */
    public enum Loss {
        NONE,
        /** Those that a non-durable policy had not fsynced. */
        UNSYNCED,
        /** Those that came after the copies from which the disks were restored. */
        RESTORE
    }

    /**
     * @param after the last log position that it has kept of the earlier views
     * @param trim what it has kept of the view of {@code after}. Null for a cut, which keeps every slot up to there,
     *     and below feature level 8.
     */
    public record History(
            long firstViewId,
            long id,
            Position after,
            Loss loss,
            @Nullable Trim trim) {
        public History(long firstViewId, long id, Position after, Loss loss) {
            this(firstViewId, id, after, loss, null);
        }

        boolean keeps(AppliedSlots state) {
            long last = after.index() < 0 ? Order.NONE : Order.of(after);
            return state.isWithin(after.viewId(), trim == null ? Trim.upTo(last, Roster.VOTERS_MAX) : trim);
        }

        /** A restored log can have slots that an earlier view dropped, and that a state has therefore skipped. */
        boolean revivesSlotsSkippedBy(AppliedSlots state, long knownViewId, boolean followsRestore) {
            boolean hasEndedEarlier =
                    state.endsView() && state.viewId() == after.viewId() && knownViewId > state.viewId();
            if (loss != Loss.RESTORE || trim == null) {
                return false;
            }
            // A restore that follows the next view has applied that view's trim, unless that was a restore too.
            boolean isInDoubt = state.viewId() == after.viewId()
                    && firstViewId > state.viewId() + (followsRestore ? 1 : 2)
                    && state.mayHaveSkippedSlotOf(trim);
            return isInDoubt
                    || !state.last().equals(new AppliedSlots(state.viewId(), trim, true).last()) && hasEndedEarlier;
        }
    }

    public Lineage {
        histories = List.copyOf(histories);
    }

    public Lineage with(History next) {
        long forgotten = Math.max(0, histories.size() + 1 - HISTORIES_MAX);
        return new Lineage(Stream.concat(histories.stream().skip(forgotten), Stream.of(next))
                .toList());
    }

    /** The history that this view belongs to; null if it is older than all that are listed. */
    public @Nullable History at(long viewId) {
        for (int i = histories.size() - 1; i >= 0; i--) {
            if (histories.get(i).firstViewId() <= viewId) {
                return histories.get(i);
            }
        }
        return null;
    }

    /**
     * Whether the two may mean different views by {@code viewId}, which both must have reached. Nobody can vouch for a
     * view that is older than all listed histories. 0 stands for no view.
     */
    public boolean differsAt(long viewId, Lineage other) {
        boolean isForgotten = !remembers(viewId) || !other.remembers(viewId);
        return isForgotten ? viewId > 0 : !Objects.equals(at(viewId), other.at(viewId));
    }

    private boolean isRestore(long viewId) {
        History history = at(viewId);
        return history != null && history.firstViewId() == viewId && history.loss() == Loss.RESTORE;
    }

    public boolean remembers(long viewId) {
        return histories.size() < HISTORIES_MAX || at(viewId) != null;
    }

    /**
     * Whether a view after {@code afterViewId}, and up to {@code upToViewId}, has dropped any of the {@code stable}
     * slots, or has put others before them. The loss of unsynced writes does not count, because it needs no restored
     * disk.
     */
    public boolean drops(AppliedSlots stable, long afterViewId, long upToViewId) {
        for (History history : histories) {
            long first = history.firstViewId();
            boolean isInRange = first > Math.max(afterViewId, stable.viewId()) && first <= upToViewId;
            boolean differs =
                    !history.keeps(stable) || history.revivesSlotsSkippedBy(stable, afterViewId, isRestore(first - 1));
            if (isInRange && history.loss() != Loss.UNSYNCED && differs) {
                return true;
            }
        }
        return false;
    }
}
