package org.lockstep.state.requests;

import org.jspecify.annotations.NullMarked;

/** A multiRead exceeds its {@link org.lockstep.state.MultiReadLimits}. Its client is to get BADARGUMENTS. */
@NullMarked
public final class MultiReadLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MultiReadLimitException(String reason) {
        super(reason, null, false, false);
    }
}
