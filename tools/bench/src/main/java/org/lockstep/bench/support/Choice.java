package org.lockstep.bench.support;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** An enum constant that can be named on the command line. */
@NullMarked
public interface Choice {
    String name();

    /** The name on the command line, such as {@code no-sync} for {@code NO_SYNC}. */
    default String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
