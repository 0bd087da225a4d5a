package org.lockstep.store.table;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.IoBudget;

/** Decides how one task uses the {@link IoBudget}. */
@NullMarked
public final class Pacing {
    /** A read that takes longer than this was not served by the page cache. */
    private static final long CACHED_READ_NANOS = 200_000;

    /** About what the kernel reads ahead for a sequential reader. */
    private static final int READ_AHEAD_BYTES = 128 << 10;

    private final IoBudget budget;
    private final BooleanSupplier isUrgent;

    /** @param isUrgent whether the task must go on without waiting */
    public Pacing(IoBudget budget, BooleanSupplier isUrgent) {
        this.budget = budget;
        this.isUrgent = isUrgent;
    }

    int stepBytes() {
        return budget.stepBytes();
    }

    void spend(int bytes) {
        if (isUrgent.getAsBoolean()) {
            budget.charge(bytes);
        } else {
            budget.pay(bytes);
        }
    }

    /** Pays for a read if it went to the disk. */
    void spendOnRead(int bytes, long durationNanos) {
        if (durationNanos > CACHED_READ_NANOS + bytes) {
            spend(Math.max(bytes, READ_AHEAD_BYTES));
        }
    }
}
