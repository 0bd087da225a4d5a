package org.lockstep.zkfiles.recovery;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A directory cannot be recovered. The message is one line that names the cause and the remedy. */
@NullMarked
public sealed class RecoveryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RecoveryException(String message) {
        super(message);
    }

    public RecoveryException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Neither the state nor the log gives anything. */
    static final class NoData extends RecoveryException {
        private static final long serialVersionUID = 1;

        NoData(String message) {
            super(message);
        }
    }
}
