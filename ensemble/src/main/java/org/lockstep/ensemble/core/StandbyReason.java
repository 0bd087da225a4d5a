package org.lockstep.ensemble.core;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Why a voter is outside the view, or should leave it. */
@NullMarked
public enum StandbyReason {
    STALLED("it stopped responding for a while"),
    BUSY("it held up writes much more than the others"),
    DISTANT("its round trip is much longer than that of the others"),
    UNREACHABLE("it cannot reach every member, or lost a link recently"),
    PINNED("its configuration has standby=true"),
    STOPPING("it is shutting down"),
    SLOW_DISK("its disk is much slower than those of the members"),
    LOW_DISK("its disk is nearly full"),
    RELAPSED("it has failed or lagged repeatedly"),
    RECOVERED("its trouble has ended, and it waits for a while before it rejoins");

    private final String description;

    StandbyReason(String description) {
        this.description = description;
    }

    /** Whether a voter that reports this reason, or none, can be relied on to replace a member. */
    public static boolean allowsSpare(@Nullable StandbyReason reason) {
        return reason != STOPPING && reason != UNREACHABLE && reason != LOW_DISK;
    }

    /** Whether a standby that reports this reason, or none, would probably stay in the view if it joined. */
    public static boolean isHealthySpare(@Nullable StandbyReason reason) {
        return reason == null || reason == PINNED || reason == DISTANT || reason == RECOVERED;
    }

    /** One word, for metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A clause about the server, for logs and status output. */
    public String description() {
        return description;
    }

    /** Whether the server asked for it. */
    public boolean isVoluntary() {
        return this == PINNED || this == STOPPING || this == LOW_DISK;
    }
}
