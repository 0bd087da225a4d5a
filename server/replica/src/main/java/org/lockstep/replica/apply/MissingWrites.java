package org.lockstep.replica.apply;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Evidence that an ensemble's only voter has lost acknowledged writes: it has applied a slot that neither its log nor
 * its state has. The log alone cannot show that, because a damaged end looks like a write that a crash has torn.
 *
 * @param applied the last slot that the server is known to have applied
 */
@NullMarked
public record MissingWrites(Position applied) {
    /**
     * Returns null if nothing is known to be missing, or if a non-durable policy has lost it in a reboot.
     *
     * @param state where the state stands
     * @param directory the directory that holds {@link DeadlyRequests#FILE}, which no server has opened since
     */
    public static @Nullable MissingWrites find(Recovered log, Position state, Path directory) throws IOException {
        ViewRecord view = log.installed();
        if (view == null
                || view.voters().size() > 1
                || view.members().size() > 1
                || log.damaged()
                || log.kept() == Kept.STABLE) {
            return null;
        }
        Position applied = DeadlyRequests.lastApplied(directory.resolve(DeadlyRequests.FILE));
        boolean isMissing = applied.viewId() == view.viewId()
                ? applied.index() > log.last().lastIndex(0)
                : applied.viewId() > view.viewId() && !mayHaveSuccessor(view, log.acceptor());
        return isMissing && applied.compareTo(state) > 0 ? new MissingWrites(applied) : null;
    }

    /**
     * A server can follow later views without installing them. But none is decided unless the only voter has accepted
     * one, so a log without that vote is an older copy.
     */
    private static boolean mayHaveSuccessor(ViewRecord view, @Nullable AcceptorRecord votes) {
        long next = view.viewId() + 1;
        return votes != null && (votes.viewId() > next || (votes.viewId() == next && votes.accepted() != null));
    }

    public String description() {
        return "acknowledged writes are lost: the server had applied its log up to " + applied
                + ", but the log now ends earlier";
    }
}
