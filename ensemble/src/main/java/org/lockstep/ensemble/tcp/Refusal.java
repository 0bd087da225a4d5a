package org.lockstep.ensemble.tcp;

/** Why a connection is refused. The code goes over the wire and keeps its meaning in all versions. */
enum Refusal {
    OTHER_ENSEMBLE(1, false),
    UNKNOWN_SERVER(2, false),
    WRONG_SERVER(3, false),
    DUPLICATE_ID(4, false),
    OTHER_VERSION(5, false),
    /** There is a connection between the two already, or a better one is about to be made: nobody need be told. */
    NOT_NEEDED(6, true),
    /** A bulk stream of a process that is not connected here, or one too many. */
    NO_STREAM(7, true),
    MALFORMED(8, false),
    /** It has not proven that it is the server that it says it is. */
    UNPROVEN(9, false),
    /** It wants to prove who it is, in a way that this server does not understand. */
    NO_PROOFS(10, false);

    private final int code;
    private final boolean quiet;

    Refusal(int code, boolean quiet) {
        this.code = code;
        this.quiet = quiet;
    }

    int code() {
        return code;
    }

    /** Whether it is part of normal life, and not logged as a refusal. */
    boolean isQuiet() {
        return quiet;
    }

    /** What both sides add to their log line. It is not sent, because the text of a refusal is short. */
    String advice() {
        return this != OTHER_ENSEMBLE ? "" : ". After a recovery, or if both servers have run alone, stop the one whose data you do not "
                + "want and run zkServer.sh recover --join on it; otherwise correct dataDir or the address";
    }

    /** The refusal of that code; an unknown one of a later version is taken for a loud one. */
    static Refusal ofCode(int code) {
        for (Refusal refusal : values()) {
            if (refusal.code == code) {
                return refusal;
            }
        }
        return MALFORMED;
    }
}
