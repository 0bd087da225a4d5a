package org.lockstep.ensemble.core.election;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What a proposed view keeps of the log, and who has it.
 *
 * @param viewId the view that {@code trim} ends
 */
@NullMarked
record Base(ViewRecord.Origin origin, MemberId source, long viewId, Trim trim, Lineage.Loss loss) {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    static Base of(ViewRecord view) {
        Lineage.History history = view.newHistory();
        return new Base(
                view.origin(),
                view.source(),
                view.baseViewId(),
                view.trim(),
                history == null ? Lineage.Loss.NONE : history.loss());
    }

    /**
     * The history that a view with this base begins. Its id is as random as the members' incarnations, but a repeated
     * proposal gets the same one, and so need not be staged again.
     */
    Lineage.History begin(long firstViewId, List<MemberId> members, int featureLevel) {
        long id = trim.hashCode();
        for (MemberId member : members) {
            id = (id * MULTIPLIER + member.serverId()) * MULTIPLIER + member.incarnation();
        }
        boolean listsTrim =
                featureLevel >= SharedSettings.LEVEL_APPLIED_SLOTS && origin != ViewRecord.Origin.RESTART_CUT;
        return new Lineage.History(
                firstViewId, id, Position.of(viewId, trim.lastOrder()), loss, listsTrim ? trim : null);
    }

    /** Whether {@code view} keeps the same slots in the same way, from whichever source. */
    boolean endsLike(ViewRecord view) {
        return origin == view.origin()
                && viewId == view.baseViewId()
                && trim.equals(view.trim())
                && (loss == Lineage.Loss.RESTORE) == view.isRestore();
    }
}
