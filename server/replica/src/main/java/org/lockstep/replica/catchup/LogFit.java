package org.lockstep.replica.catchup;

import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** Whether the log and the state of a server that starts belong together. */
public final class LogFit {
    private LogFit() {}

    /** Whether a state that was copied from another server, and stands at {@code at}, can be used with this log. */
    public static boolean takesState(MemberLog log, Position at) {
        return at.equals(log.copyFrom()) || log.reachesBackTo(at);
    }

    /** A server that only follows goes on from {@code applied} without its log: which is to know that, or it would look like an older copy. */
    public static void leaveBehind(MemberLog log, Position applied) {
        if (log.recovered().installed() != null) {
            FollowedCopy.goOn(log, applied);
        }
    }

    /**
     * What the core is told of this disk. A log that does not go on from where the state stands is no base for this server: one
     * of them was damaged, or is an older copy.
     *
     * @param configuredLazy whether a restart may forget a tail, unless the installed view has a policy of its own
     * @return null when the log is the older one, and so has forgotten what it promised: it must not be used
     */
    public static Recovered of(MemberLog log, AppliedSlots state, boolean configuredLazy) {
        Position applied = state.position();
        Recovered found = log.recovered();
        SharedSettings settings = found.installed() == null ? null : found.installed().settings();
        boolean lazy = settings == null ? configuredLazy : settings.fsyncPolicy().isLazy();
        boolean isEmpty = found.installed() == null && found.staged().isEmpty();
        if (found.damaged() || isEmpty) {
            return found;
        }
        boolean copyFits = hasFollowed(log, applied);
        boolean holdsData = copyFits || found.installed() != null;
        if (holdsData && log.reachesBackTo(applied) && !lacksSlotsOf(state, found)) {
            // A staged base begins where the state stood at that time, so it does not continue a state that was lost since.
            Recovered usable = copyFits ? found : found.withoutStaged();
            return lazy && isBeyondMark(applied, usable) ? upToState(log, applied, usable) : usable;
        }
        boolean isOlder = !copyFits && found.installed() != null && applied.viewId() > found.installed().viewId();
        if (copyFits && lacksSlotsOf(state, found)) {
            return found.withCopiedState(lazy);
        }
        return isOlder ? null : found.withoutBase(copyFits);
    }

    /** Whether the state came to {@code applied} by following another server, from outside the view. */
    public static boolean hasFollowed(MemberLog log, Position applied) {
        Position copied = log.copyFrom();
        return copied != null && applied.compareTo(copied) >= 0;
    }

    /** A server's own state is written as far as the log is known to be whole; a copied one may stand further on. */
    private static boolean isBeyondMark(Position applied, Recovered found) {
        return found.installed() != null && applied.viewId() == found.installed().viewId() && applied.index() >= 0
                && Order.of(applied) > found.flushedMark();
    }

    /**
     * Under the lazy policies the order may have to end at that mark, and must not end before the state. All that the state holds was
     * stable: where the log has it, too, the mark moves on; else the log is no base for this state.
     */
    private static Recovered upToState(MemberLog log, Position applied, Recovered found) {
        long order = Order.of(applied);
        // Senders leave out indexes. Below that level, a state does not record which ones.
        boolean recordsSlots = ViewRecord.levelOf(found.installed()) >= SharedSettings.LEVEL_APPLIED_SLOTS;
        if (!recordsSlots && !found.last().reaches(Trim.upTo(order, found.last().ranks()))) {
            return found.withCopiedState(true);
        }
        log.flush(applied.viewId(), order);
        return found.withFlushedMark(order);
    }

    /** Whether the log has the view in which the state stands, but not all of its slots. */
    private static boolean lacksSlotsOf(AppliedSlots state, Recovered found) {
        return found.installed() != null && state.viewId() == found.installed().viewId() && !state.isWithin(state.viewId(), found.last());
    }
}
