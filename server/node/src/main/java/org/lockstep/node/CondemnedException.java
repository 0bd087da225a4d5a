package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Damaged data was found, and will be quarantined when the storage is opened again. */
@NullMarked
public final class CondemnedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CondemnedException(@Nullable String message) {
        super(message);
    }
}
