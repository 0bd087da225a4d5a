package org.lockstep.server;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.node.CondemnedException;
import org.lockstep.node.StartRefusedException;
import org.lockstep.replica.StateDiffersException;

/** Gives failures their exit codes. */
@NullMarked
final class Failures {
    static final ExitCode UNEXPECTED = ExitCode.UNEXPECTED_ERROR;

    private Failures() {}

    /** What the caller of a failed start is told. */
    static StartException atStart(RuntimeException failure) {
        if (failure instanceof UncheckedStartException wrapped) {
            return wrapped.reason();
        }
        if (failure instanceof StartRefusedException refused) {
            ExitCode code = refused.isDamage() ? ExitCode.DATA_DAMAGED : ExitCode.UNABLE_TO_ACCESS_DATADIR;
            return new StartException(code, refused.getMessage(), refused);
        }
        return new StartException(exitCodeOf(failure), failure.getMessage(), failure);
    }

    static ExitCode exitCodeOf(Throwable failure) {
        if (failure instanceof DataDirectoryException e) {
            return switch (e.kind()) {
                case UNUSABLE, IN_USE, FOREIGN_FORMAT, FOREIGN_FILE -> ExitCode.UNABLE_TO_ACCESS_DATADIR;
                case DAMAGED -> ExitCode.DATA_DAMAGED;
                case DISK_FULL -> ExitCode.STORAGE_FAILED;
            };
        }
        if (failure instanceof LogDamagedException
                || failure instanceof StateDiffersException
                || failure instanceof CondemnedException) {
            return ExitCode.DATA_DAMAGED;
        }
        return failure instanceof LogFailedException ? ExitCode.STORAGE_FAILED : UNEXPECTED;
    }

    static IllegalStateException describe(String what, Throwable cause) {
        return new IllegalStateException(what + ": " + cause, cause);
    }
}
