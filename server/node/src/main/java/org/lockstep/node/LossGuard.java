package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.node.host.Storage;
import org.lockstep.replica.apply.MissingWrites;

/** Stops a sole voter that has lost acknowledged {@code durable} writes, until its operator accepts that. */
@NullMarked
final class LossGuard {
    private LossGuard() {}

    /** Must come before the server installs a view, which would make the shorter log final. */
    static void check(Storage storage, Recovered log, Position state, FsyncPolicy configured) {
        if (ViewRecord.policyOf(log.installed(), configured).isLazy()) {
            return;
        }
        MissingWrites missing = storage.findMissingWrites(log, state);
        if (missing != null) {
            throw StartRefusedException.damaged(missing.description() + ". Check the disk that holds "
                    + storage.logPath()
                    + ". Then restore a backup, or run zkServer.sh recover to accept the loss and keep the"
                    + " rest (docs/tasks/recovery.md)");
        }
    }
}
