package org.lockstep.server.process;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.RequiredFacilities;
import org.lockstep.node.CondemnedException;
import org.lockstep.node.StartRefusedException;
import org.lockstep.replica.digest.StateDiffersException;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;

/** Gives failures their exit codes. */
@NullMarked
public final class Failures {
    public static final ExitCode UNEXPECTED = ExitCode.UNEXPECTED_ERROR;

    private Failures() {}

    /** What the caller of a failed start is told. */
    public static StartException atStart(RuntimeException failure, ServerConfig config) {
        if (failure instanceof StartException explained) {
            return explained;
        }
        if (failure instanceof StartRefusedException refused) {
            ExitCode code = refused.isDamage() ? ExitCode.DATA_DAMAGED : ExitCode.UNABLE_TO_ACCESS_DATADIR;
            return new StartException(code, refused.getMessage(), refused);
        }
        ExitCode code = exitCodeOf(failure);
        String message = code == UNEXPECTED ? withCauses(failure) : failure.getMessage();
        if (failure instanceof DataDirectoryException e && e.kind() == DataDirectoryException.Kind.UNUSABLE) {
            message = RequiredFacilities.findMissing(config.dataDir())
                    .or(() -> RequiredFacilities.findMissing(config.dataLogDir()))
                    .orElse(message);
        }
        return new StartException(code, message, failure);
    }

    /** Netty names a system call that has failed only in a cause. */
    private static String withCauses(Throwable failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        String causes = failure.getCause() == null ? "" : withCauses(failure.getCause());
        return message.contains(causes) ? message : message + ": " + causes;
    }

    public static ExitCode exitCodeOf(Throwable failure) {
        if (failure instanceof DataDirectoryException e) {
            return switch (e.kind()) {
                case UNUSABLE, IN_USE, FOREIGN_FORMAT, FOREIGN_FILE -> ExitCode.UNABLE_TO_ACCESS_DATADIR;
                case DAMAGED -> ExitCode.DATA_DAMAGED;
                case DISK_FULL -> ExitCode.STORAGE_FAILED;
            };
        }
        if (failure instanceof LogDamagedException
                || failure instanceof LogFailedException && failure.getCause() instanceof LogDamagedException
                || failure instanceof StateDiffersException
                || failure instanceof CondemnedException) {
            return ExitCode.DATA_DAMAGED;
        }
        return failure instanceof LogFailedException ? ExitCode.STORAGE_FAILED : UNEXPECTED;
    }

    public static IllegalStateException describe(String what, Throwable cause) {
        return new IllegalStateException(what + ": " + cause, cause);
    }
}
