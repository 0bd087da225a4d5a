package org.lockstep.server.restart;

import org.jspecify.annotations.NullMarked;

/**
 * A server's answer to a request to restart it.
 *
 * @param reason for the operator, in whole sentences; may be empty
 */
@NullMarked
public record RestartAnswer(Verdict verdict, String reason) {
    /** The script reads these names in lower case. */
    public enum Verdict {
        GRANTED,
        WAITING,
        /** Waiting would not help. */
        REFUSED
    }

    static RestartAnswer granted(String reason) {
        return new RestartAnswer(Verdict.GRANTED, reason);
    }

    static RestartAnswer waiting(String reason) {
        return new RestartAnswer(Verdict.WAITING, reason);
    }

    static RestartAnswer refused(String reason) {
        return new RestartAnswer(Verdict.REFUSED, reason);
    }
}
