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

    /**
     * The same verdict with {@code note} before the reason. A pod's preStop hook matches the end of the reason, and
     * times a wait without one.
     */
    RestartAnswer withNote(String note) {
        return verdict == Verdict.WAITING && reason.isEmpty()
                ? this
                : new RestartAnswer(verdict, (note + " " + reason).strip());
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
