package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;

/** The read lease of whichever incarnation is running. */
@NullMarked
record CurrentLease(CurrentIncarnation current) implements FreshReads.Lease {
    @Override
    public boolean test(long nowNanos) {
        return current.get().mayRead(nowNanos);
    }

    @Override
    public long uncertainNanos(long nowNanos) {
        return current.get().isInTransition()
                ? Long.MAX_VALUE / 2
                : current.core().uncertainNanos(nowNanos);
    }
}
