package org.lockstep.state;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Turns of a millisecond, one after the other. Where the others take long between two of them the next is longer, or the work would
 * hardly get on. Short work never has the clock read. Not thread-safe.
 */
public final class TimedTurns implements Supplier<Turn> {
    private static final long NANOS_MIN = 1_000_000;
    private static final long NANOS_MAX = 8_000_000;
    private static final int STEPS_PER_LOOK = 64;

    private final LongSupplier clock;
    private final Turn turn = this::isOver;
    private int unclockedSteps;
    private boolean clocked;
    private boolean over;
    private boolean goesOn;
    private long endNanos;

    /** @param clock monotonic, in nanoseconds */
    public TimedTurns(LongSupplier clock) {
        this.clock = clock;
    }

    /** Begins a turn, and ends the one before. */
    @Override
    public Turn get() {
        goesOn = over;
        over = false;
        clocked = false;
        unclockedSteps = 0;
        return turn;
    }

    private boolean isOver(int steps) {
        unclockedSteps += steps;
        if (unclockedSteps >= STEPS_PER_LOOK && !over) {
            unclockedSteps = 0;
            look(clock.getAsLong());
        }
        return over;
    }

    private void look(long nowNanos) {
        if (!clocked) {
            clocked = true;
            long restedNanos = goesOn ? nowNanos - endNanos : 0;
            endNanos = nowNanos + Math.min(NANOS_MAX, Math.max(NANOS_MIN, restedNanos / 2));
        } else if (nowNanos - endNanos >= 0) {
            over = true;
            endNanos = nowNanos;
        }
    }
}
