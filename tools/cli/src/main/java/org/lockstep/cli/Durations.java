package org.lockstep.cli;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads durations such as 30s, 15m, 24h and 7d. */
@NullMarked
final class Durations {
    private Durations() {}

    /** Null if {@code text} has another form. */
    static @Nullable Duration parse(String text) {
        return text.matches("[1-9][0-9]{0,8}[smhd]") ? Duration.parse((text.endsWith("d") ? "P" : "PT") + text) : null;
    }
}
