package org.lockstep.replica.catchup;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stages a view from this server's own copy of the log, when a restart continues from what it applied as a standby or
 * staged for an earlier cut.
 */
@NullMarked
final class OwnCopyBase {
    private static final Logger LOG = LoggerFactory.getLogger(OwnCopyBase.class);

    private OwnCopyBase() {}

    /** Returns false if the copy does not reach the view's trim yet. On the log thread. */
    static boolean stage(MemberLog log, ViewRecord view, Position durableState) {
        ViewRecord installed = log.installed();
        if (installed != null && installed.viewId() >= view.viewId()) {
            return false;
        }
        FollowedCopy.goOn(log, durableState);
        Position end = log.copiedUpTo();
        if (!reachesTrim(log, end, view) && log.staged().stream().noneMatch(earlier -> covers(earlier, view))) {
            return false;
        }
        try {
            log.stage(view, new LogRange(end, List.of(), List.of()), true);
            return true;
        } catch (IllegalArgumentException e) {
            LOG.warn("This server's copy of the log cannot start view {}: {}", view.viewId(), e.getMessage());
            return false;
        }
    }

    private static boolean reachesTrim(MemberLog log, Position end, ViewRecord view) {
        if (end.viewId() == view.baseViewId()) {
            return Trim.upTo(Order.of(end), view.trim().ranks()).reaches(view.trim());
        }
        // The base may end with views that have no slot.
        LogRange rest = log.readCopy(end, view.baseViewId(), view.trim(), 1);
        return rest != null
                && rest.slots().isEmpty()
                && rest.last().equals(Position.of(view.baseViewId(), view.trim().lastOrder()));
    }

    private static boolean covers(ViewRecord earlier, ViewRecord view) {
        return earlier.viewId() == view.viewId()
                && earlier.baseViewId() == view.baseViewId()
                && earlier.trim().ranks() == view.trim().ranks()
                && earlier.trim().reaches(view.trim());
    }
}
