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
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.Positions;

/** Finds the stable slots that a starting server has in its log, after those of its checkpoint. */
@NullMarked
public final class StableSlots {
    private static final int PART_BYTES = 1 << 20;
    /** The position up to which the copy of the log was fed before its view had ended. */
    private static final String RECORD = "copy-without-skips";

    private StableSlots() {}

    /** @param lastApplied the last slot that an earlier process is known to have applied */
    public static Input.Found find(MemberLog log, AppliedSlots state, Position lastApplied) {
        return new Input.Found(withCopy(log, state), upTo(log, state.position(), lastApplied));
    }

    /**
     * Records that the copy has skipped no slot, while the stored view still proves that. A restore teaches this server
     * later views without feeding it, so its next start could not tell.
     */
    public static void recordCopyWithoutSkips(MemberLog log, Position state) {
        boolean isUsed = ViewRecord.levelOf(log.recovered().decided()) >= SharedSettings.LEVEL_APPLIED_SLOTS;
        if (isUsed && isCopyAhead(log, state) && !knowsLaterView(log) && !isRecorded(log)) {
            log.putRecord(RECORD, Positions.toMark(log.copiedUpTo()));
        }
    }

    private static AppliedSlots withCopy(MemberLog log, AppliedSlots state) {
        if (!isCopyAhead(log, state.position())) {
            return state;
        }
        Position end = log.copiedUpTo();
        AppliedSlots copied =
                read(state.position(), end, after -> log.readCopy(after, end.viewId(), cutAt(end), PART_BYTES));
        return state.union(copied.withMayHaveSkipped(knowsLaterView(log) && !isRecorded(log)));
    }

    private static boolean isCopyAhead(MemberLog log, Position state) {
        return LogFit.hasFollowed(log, state) && log.copiedUpTo().compareTo(state) > 0;
    }

    private static boolean knowsLaterView(MemberLog log) {
        ViewRecord decided = log.recovered().decided();
        return decided != null && decided.viewId() > log.copiedUpTo().viewId();
    }

    private static boolean isRecorded(MemberLog log) {
        Position recorded = Positions.ofMark(log.record(RECORD));
        Position end = log.copiedUpTo();
        return recorded.viewId() == end.viewId() && recorded.compareTo(end) >= 0;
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
