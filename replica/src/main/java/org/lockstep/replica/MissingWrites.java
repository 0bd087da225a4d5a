package org.lockstep.replica;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.Positions;

/**
 * Evidence that an ensemble's only voter has lost acknowledged writes: it has applied a slot that its log lacks. The
 * log alone cannot show that, because a damaged end looks like a write that a crash has torn.
 *
 * @param applied the last slot that the server is known to have applied
 */
@NullMarked
public record MissingWrites(Position applied) {
    /** The log record that keeps the evidence. Its source, {@link DeadlyRequests#FILE}, is trusted until a reboot. */
    public static final String RECORD = "missing-writes";

    /**
     * Returns null if nothing is known to be missing. Changes nothing.
     *
     * @param directory the directory that holds {@link DeadlyRequests#FILE}
     * @param record the log's {@link #RECORD}, if it has one
     */
    public static @Nullable MissingWrites find(Recovered log, Path directory, String bootId, byte @Nullable [] record)
            throws IOException {
        ViewRecord view = log.installed();
        if (view == null || view.voters().size() > 1) {
            return null;
        }
        Position recorded = Positions.ofMark(record);
        Position applied = isInLog(recorded, log)
                ? DeadlyRequests.lastApplied(directory.resolve(DeadlyRequests.FILE), bootId)
                : recorded;
        return isInLog(applied, log) ? null : new MissingWrites(applied);
    }

    private static boolean isInLog(Position slot, Recovered log) {
        long viewId = log.installed().viewId();
        if (slot.viewId() != viewId) {
            return slot.viewId() < viewId;
        }
        return slot.rank() < log.last().ranks() && log.last().covers(slot.index(), slot.rank());
    }

    /** Makes {@link #find} report the loss after a reboot too, until the slot is back. */
    public void keepIn(MemberLog log) {
        log.putRecord(RECORD, Positions.toMark(applied));
    }

    public String description() {
        return "acknowledged writes are lost: the server had applied its log up to " + applied
                + ", but the log now ends earlier";
    }
}
