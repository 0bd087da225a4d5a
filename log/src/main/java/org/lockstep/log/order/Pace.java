package org.lockstep.log.order;

import java.util.function.LongSupplier;

/**
 * Hears of each row that a commit of the main log writes or deletes. A fold computes for milliseconds, and Linux lets it finish its
 * time slice while threads that clients wait for stand behind it on the same processor: that was a sixth of the 99th percentile.
 */
public interface Pace {
    /** For a commit that somebody waits for. */
    Pace FULL = () -> { };

    void step();

    /** For one commit in the background, on its thread. */
    static Pace givingWay() {
        return new GivingWay(System::nanoTime, Thread::yield);
    }

    /**
     * Offers the processor now and then, but only at first: on a machine that is busy with other work a fold takes so much longer and
     * no more. With a lower priority it would starve there, while its slots fill the heap and a change of the view waits for it.
     */
    final class GivingWay implements Pace {
        static final int STEPS = 20;
        static final long NANOS_MAX = 20_000_000;

        private final LongSupplier nanoTime;
        private final Runnable offer;
        private final long beganNanos;
        private int steps;

        GivingWay(LongSupplier nanoTime, Runnable offer) {
            this.nanoTime = nanoTime;
            this.offer = offer;
            this.beganNanos = nanoTime.getAsLong();
        }

        @Override
        public void step() {
            if (++steps % STEPS == 0 && nanoTime.getAsLong() - beganNanos < NANOS_MAX) {
                offer.run();
            }
        }
    }
}
