package org.lockstep.server;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.DataDirectory;
import org.lockstep.replica.MissingWrites;

/** Stops a sole voter that has lost acknowledged {@code durable} writes, until its operator accepts that. */
@NullMarked
final class LossGuard {
    private LossGuard() {}

    /** Must come before the server installs a view, which would make the shorter log final. */
    static void check(DataDirectory directory, Recovered log, Position state, FsyncPolicy configured)
            throws StartException {
        if (ViewRecord.policyOf(log.installed(), configured).isLazy()) {
            return;
        }
        MissingWrites missing;
        try {
            missing = MissingWrites.find(log, state, directory.path());
        } catch (IOException e) {
            throw directory.unusable("cannot read a file in " + directory.path(), e);
        }
        if (missing != null) {
            throw new StartException(
                    ExitCode.DATA_DAMAGED,
                    missing.description() + ". Check the disk that holds " + directory.logPath()
                            + ". Then restore a backup, or run zkServer.sh recover to accept the loss and keep the"
                            + " rest (docs/recovery.md)",
                    null);
        }
    }
}
