package org.lockstep.replica.catchup;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** Finds the stable slots that a starting server has in its log, after those of its checkpoint. */
@NullMarked
public final class StableSlots {
    private static final int PART_BYTES = 1 << 20;

    private StableSlots() {}

    /** @param lastApplied the last slot that an earlier process is known to have applied */
    public static Input.Found find(MemberLog log, AppliedSlots state, Position lastApplied) {
        return new Input.Found(withCopy(log, state), upTo(log, state.position(), lastApplied));
    }

    private static AppliedSlots withCopy(MemberLog log, AppliedSlots state) {
        if (!LogFit.hasFollowed(log, state.position()) || log.copiedUpTo().compareTo(state.position()) <= 0) {
            return state;
        }
        Position end = log.copiedUpTo();
        AppliedSlots copied =
                read(state.position(), end, after -> log.readCopy(after, end.viewId(), cutAt(end), PART_BYTES));
        ViewRecord decided = log.recovered().decided();
        return state.union(copied.withMayHaveSkipped(decided != null && decided.viewId() > end.viewId()));
    }

    /**
     * A server that knows a later view may have skipped slots of its log which that view has dropped. With one sender,
     * the last slot says everything.
     */
    private static AppliedSlots upTo(MemberLog log, Position state, Position end) {
        Recovered found = log.recovered();
        ViewRecord view = found.installed();
        if (view == null
                || view.viewId() != end.viewId()
                || !view.equals(found.decided())
                || view.members().size() == 1
                || !log.reachesBackTo(state)) {
            return AppliedSlots.at(end);
        }
        return read(state, end, after -> log.read(after, end.viewId(), cutAt(end), PART_BYTES));
    }

    private static Trim cutAt(Position end) {
        return Trim.upTo(end.index() < 0 ? Order.NONE : Order.of(end), Roster.VOTERS_MAX);
    }

    private static AppliedSlots read(Position start, Position end, Function<Position, @Nullable LogRange> parts) {
        AppliedSlots.Tracker slots = new AppliedSlots.Tracker(AppliedSlots.NONE);
        for (Position after = start; after.compareTo(end) < 0; ) {
            LogRange part = parts.apply(after);
            if (part == null || part.slots().isEmpty()) {
                break;
            }
            part.slots().forEach(slot -> slots.add(slot.position()));
            after = part.end();
        }
        return slots.get().union(AppliedSlots.at(end));
    }
}
