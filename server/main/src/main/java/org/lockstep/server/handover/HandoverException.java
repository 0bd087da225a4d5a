package org.lockstep.server.handover;

import org.jspecify.annotations.NullMarked;

/** A handover cannot begin. The running server, if there is one, has given up nothing. */
@NullMarked
public final class HandoverException extends Exception {
    /** The script reads these names in lower case. */
    enum Kind {
        FAILED,
        UNSUPPORTED,
        POSTPONED
    }

    private final Kind kind;

    private HandoverException(String message, Kind kind) {
        super(message);
        this.kind = kind;
    }

    /** An ordinary restart would do no better. */
    public static HandoverException failed(String reason) {
        return new HandoverException(reason, Kind.FAILED);
    }

    /** An ordinary restart would work. */
    public static HandoverException unsupported(String reason) {
        return new HandoverException(reason, Kind.UNSUPPORTED);
    }

    /** The server must not restart now, but may later. */
    public static HandoverException postponed(String reason) {
        return new HandoverException(reason, Kind.POSTPONED);
    }

    Kind kind() {
        return kind;
    }

    public boolean isUnsupported() {
        return kind == Kind.UNSUPPORTED;
    }
}
