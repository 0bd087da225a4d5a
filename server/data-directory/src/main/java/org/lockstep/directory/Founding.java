package org.lockstep.directory;

import java.util.UUID;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.log.order.DiskLog;
import org.lockstep.store.StateBuild;

/**
 * What a data directory is made with when its ensemble does not begin from nothing: see {@link DataDirectory#found}.
 *
 * @param diskId the new disk's id
 * @param view the view that the state belongs to, which is then over; null for a blank disk
 * @param as the member of {@code view} that this server was; null without {@code view}
 * @param content writes the state; null without {@code view}
 * @param joins the disk is blank, and yet never begins an ensemble: it waits for the one that lists it
 */
public record Founding(UUID diskId, ViewRecord view, MemberId as, Content content, boolean joins) {
    /** Writes a state. */
    public interface Content {
        /** Fills {@code state}, which is empty. */
        void writeTo(StateBuild state);
    }

    /**
     * Where such a state stands: behind the only slot that {@code view} had, which is gone. So whoever has nothing, or another past, copies
     * the state, as from any log that was shortened.
     */
    public static Position place(ViewRecord view) {
        return new Position(view.viewId(), 0, 0);
    }

    /** A server begins with {@code content}, which stands at the {@linkplain #place end} of {@code view}. */
    public static Founding of(UUID diskId, ViewRecord view, MemberId as, Content content) {
        return new Founding(diskId, view, as, content, false);
    }

    /** A blank disk for an ensemble that exists, or is about to. */
    public static Founding joining(UUID diskId) {
        return new Founding(diskId, null, null, null, true);
    }

    int featureLevel() {
        return ViewRecord.levelOf(view);
    }

    /** Null for a blank disk. */
    DiskLog.Past past() {
        return view == null ? null : new DiskLog.Past(view, as, place(view));
    }

    static Founding blank() {
        return new Founding(UUID.randomUUID(), null, null, null, false);
    }
}
