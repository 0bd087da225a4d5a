package org.lockstep.server;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries a {@link StartException} through the node, which knows nothing of exit codes. */
@NullMarked
final class UncheckedStartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final StartException reason;

    UncheckedStartException(StartException reason) {
        super(reason.getMessage(), reason);
        this.reason = reason;
    }

    UncheckedStartException(ExitCode exitCode, @Nullable String message, @Nullable Throwable cause) {
        this(new StartException(exitCode, message, cause));
    }

    StartException reason() {
        return reason;
    }
}
