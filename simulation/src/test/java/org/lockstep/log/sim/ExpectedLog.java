package org.lockstep.log.sim;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;

/** The slots that were given to the log, and what the log has promised for each. */
final class ExpectedLog {
    enum Promise {
        /** The append has not returned. */
        NONE,
        SURVIVES_KILL,
        SURVIVES_POWER_LOSS
    }

    private final NavigableMap<Position, Slot> slots = new TreeMap<>();
    private final Map<Position, Promise> promises = new HashMap<>();

    void add(List<Slot> batch) {
        for (Slot slot : batch) {
            slots.put(slot.position(), slot);
            promises.put(slot.position(), Promise.NONE);
        }
    }

    void promise(List<Slot> promised, Promise promise) {
        for (Slot slot : promised) {
            promises.computeIfPresent(slot.position(), (key, old) -> old.compareTo(promise) > 0 ? old : promise);
        }
    }

    /** The slots that have at least this promise. */
    List<Slot> having(Promise promise) {
        return slots.values().stream()
                .filter(slot -> promises.get(slot.position()).compareTo(promise) >= 0)
                .toList();
    }

    List<Slot> between(Position after, Position upTo) {
        return List.copyOf(slots.subMap(after, false, upTo, true).values());
    }

    /** Each sender's last index in the view, among the slots that have at least this promise. */
    Trim end(long viewId, int ranks, Promise promise) {
        long[] last = Trim.nothing(ranks).toArray();
        for (Slot slot : having(promise)) {
            if (slot.position().viewId() == viewId) {
                last[slot.position().rank()] = slot.position().index();
            }
        }
        return Trim.of(last);
    }

    /**
     * The last slot before which nothing can be added any more, and up to which all slots have at least this promise.
     * Null if there is none.
     */
    Position lastStable(long viewId, int ranks, Promise promise) {
        Trim end = end(viewId, ranks, promise);
        Position limit = new Position(viewId, end.lastIndex(0), 0);
        for (int rank = 1; rank < ranks; rank++) {
            Position last = new Position(viewId, end.lastIndex(rank), rank);
            limit = last.compareTo(limit) < 0 ? last : limit;
        }
        return slots.floorKey(limit);
    }

    /** The slots that remain if this view ends at {@code cut}. */
    List<Slot> baseOf(long viewId, Trim cut) {
        return slots.values().stream()
                .filter(slot -> !isCutOff(slot.position(), viewId, cut))
                .toList();
    }

    private static boolean isCutOff(Position position, long viewId, Trim cut) {
        return position.viewId() == viewId && !cut.covers(position.index(), position.rank());
    }

    /** The view has ended at {@code cut}, and all that remains is durable. */
    void endView(long viewId, Trim cut) {
        remove(position -> isCutOff(position, viewId, cut));
        promise(having(Promise.NONE), Promise.SURVIVES_POWER_LOSS);
    }

    /** The log may delete slots up to {@code position}. */
    void forgetUpTo(Position position) {
        remove(each -> each.compareTo(position) <= 0);
    }

    void losePower() {
        promises.replaceAll((position, promise) -> promise == Promise.SURVIVES_KILL ? Promise.NONE : promise);
    }

    private void remove(Predicate<Position> doomed) {
        slots.keySet().removeIf(doomed);
        promises.keySet().removeIf(doomed);
    }

    /** Requires every promised slot, no slot that was never appended, and no gap in any sender's slots. */
    void verify(List<Slot> found) {
        Set<Position> present = new HashSet<>();
        for (Slot slot : found) {
            Slot expected = slots.get(slot.position());
            Violation.require(expected != null, "slot %s was cut off or dropped, and is back", slot.position());
            Violation.require(
                    Arrays.equals(expected.payload(), slot.payload()), "slot %s has changed", slot.position());
            present.add(slot.position());
        }
        Set<Position> endedSenders = new HashSet<>();
        for (Position position : slots.keySet()) {
            Position sender = new Position(position.viewId(), 0, position.rank());
            if (present.contains(position)) {
                Violation.require(!endedSenders.contains(sender), "a slot before %s is missing", position);
            } else {
                Violation.require(promises.get(position) == Promise.NONE, "acknowledged slot %s is lost", position);
                endedSenders.add(sender);
            }
        }
    }

    /** A restart has found these slots. The others must never come back. */
    void keepOnly(List<Slot> found, Promise promise) {
        Set<Position> present = new HashSet<>();
        found.forEach(slot -> present.add(slot.position()));
        remove(position -> !present.contains(position));
        promise(found, promise);
    }
}
