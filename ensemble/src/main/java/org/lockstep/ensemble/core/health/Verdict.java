package org.lockstep.ensemble.core.health;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.StandbyReason;

/** What one member concludes about a voter: it is healthy, has failed, or belongs on standby. */
@NullMarked
public enum Verdict {
    HEALTHY(null, null),

    EXITED("exited", null),
    SILENT("stopped responding", StandbyReason.STALLED),
    CUT_LINK("lost contact with another member", null),
    HOLDS_UP_LOG("held up the log for slowTimeout", StandbyReason.BUSY),
    NOT_SYNCING("completed no fsync for slowTimeout", StandbyReason.BUSY),
    NOT_APPLYING("fell behind with applying writes by slowTimeout", StandbyReason.BUSY),

    STALLED(null, StandbyReason.STALLED),
    DISTANT(null, StandbyReason.DISTANT),
    HUNG_DISK(null, StandbyReason.BUSY),
    DEAF(null, StandbyReason.BUSY),
    HARMFUL(null, StandbyReason.BUSY),
    RELAPSED(null, StandbyReason.RELAPSED);

    private final @Nullable String failure;
    private final @Nullable StandbyReason standbyReason;

    Verdict(@Nullable String failure, @Nullable StandbyReason standbyReason) {
        this.failure = failure;
        this.standbyReason = standbyReason;
    }

    /** How the voter has failed, as a clause that follows its name; null if it has not. */
    public @Nullable String failure() {
        return failure;
    }

    /** What the members report about the voter. A standby repeats that as its reason. Null for no report. */
    public @Nullable StandbyReason standbyReason() {
        return standbyReason;
    }

    /** What a member adds to the reason in its log, to tell apart the rules that all report {@code busy}. */
    public String logSuffix() {
        return switch (this) {
            case HUNG_DISK -> " (its disk hangs)";
            case DEAF -> " (it is heard, but writes do not reach it)";
            case HARMFUL -> " (its delays have added up)";
            default -> "";
        };
    }
}
