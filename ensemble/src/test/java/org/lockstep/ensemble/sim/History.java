package org.lockstep.ensemble.sim;

import java.util.ArrayDeque;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * The order from its very beginning on, views and slots, as an immutable list that shares its beginning; equal hashes mean equal
 * sequences. Only the checkers may act on a hash, because a real server has none.
 */
final class History {
    static final History EMPTY = new History(null, null, null, 0, 17, false);

    final History before;
    /** The last entry, if it is a slot. */
    final Slot slot;
    /** The last entry, if it is the beginning of a view. */
    final ViewRecord view;
    final int count;
    final long hash;
    /** Whether a slot of the last slot's view was applied when the next view was already decided. */
    private final boolean isLate;

    private History(History before, Slot slot, ViewRecord view, int count, long hash, boolean isLate) {
        this.isLate = isLate;
        this.before = before;
        this.slot = slot;
        this.view = view;
        this.count = count;
        this.hash = hash;
    }

    /** This, on a server that has just applied it and knows the view {@code decidedViewId}. */
    History appliedIn(long decidedViewId) {
        boolean becomesLate = !isLate && slot != null && decidedViewId > slot.position().viewId();
        return becomesLate ? new History(before, slot, null, count, hash, true) : this;
    }

    History append(Slot next) {
        long h = hash;
        h = mix(h, next.position().viewId());
        h = mix(h, next.position().index());
        h = mix(h, next.position().rank());
        h = mix(h, java.util.Arrays.hashCode(next.payload()));
        return new History(this, next, null, count + 1, h, isLate);
    }

    History append(ViewRecord next) {
        long h = mix(hash, -next.viewId());
        h = mix(h, next.trim().hashCode());
        h = mix(h, next.members().hashCode());
        return new History(this, null, next, count + 1, h, false);
    }

    /** The place of the last entry. */
    Position position() {
        if (slot != null) {
            return slot.position();
        }
        return view == null ? Position.START : Position.beginOf(view.viewId());
    }

    /** What a checkpoint of it records. The beginning of a view moves no position there. */
    History lastSlot() {
        History at = this;
        while (at.view != null) {
            at = at.before;
        }
        return at;
    }

    /** All that a server can know of the slots in its last view. */
    AppliedSlots slots() {
        AppliedSlots.Tracker slots = new AppliedSlots.Tracker(AppliedSlots.at(position()));
        for (History at = this; at.slot != null; at = at.before) {
            slots.add(at.slot.position());
        }
        return slots.get();
    }

    /** What a server knows of a checkpoint of it. */
    AppliedSlots checkpointedSlots() {
        History start = this;
        while (start.slot != null) {
            start = start.before;
        }
        AppliedSlots slots = lastSlot().slots().withEndsView(view != null).withMayHaveSkipped(view == null && isLate);
        return ViewRecord.levelOf(start.view) >= SharedSettings.LEVEL_APPLIED_SLOTS ? slots : slots.lastSlotOnly();
    }

    /** The beginning that ends at {@code position}, or null. */
    History at(Position position) {
        History at = this;
        while (at.position().compareTo(position) > 0) {
            at = at.before;
        }
        return at.position().equals(position) ? at : null;
    }

    /** What a server with this history has once it has applied the rest of {@code log}, which must have its position. */
    History continuedBy(History log) {
        History from = log.at(position());
        if (from.hash == hash) {
            return log;
        }
        ArrayDeque<History> rest = new ArrayDeque<>();
        for (History at = log; at != from; at = at.before) {
            rest.addFirst(at);
        }
        History result = this;
        for (History entry : rest) {
            result = entry.slot != null ? result.append(entry.slot) : result.append(entry.view);
        }
        return result;
    }

    /** Whether this is a beginning of {@code longer}. */
    boolean isPrefixOf(History longer) {
        return count <= longer.count && longer.at(count).hash == hash;
    }

    /** The first {@code entries} of it. */
    History at(int entries) {
        History at = this;
        while (at.count > entries) {
            at = at.before;
        }
        return at;
    }

    static long mix(long hash, long value) {
        long h = (hash ^ value) * 0x9E3779B97F4A7C15L;
        h = (h ^ h >>> 32) * 0xD6E8FEB86659FD93L;
        return h ^ h >>> 29;
    }
}
