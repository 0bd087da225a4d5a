package org.lockstep.cli;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.IoErrors;

/** Ends a command with a message on standard error and an exit code. */
@NullMarked
final class CommandFailure extends RuntimeException {
    private final int exitCode;

    CommandFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** For an exception whose message was written for the operator. */
    CommandFailure(int exitCode, Exception cause) {
        super(cause.getMessage(), cause);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }

    static String reason(IOException e) {
        return IoErrors.reason(e);
    }
}
