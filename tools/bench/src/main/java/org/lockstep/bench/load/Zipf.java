package org.lockstep.bench.load;

import org.jspecify.annotations.NullMarked;

/** Picks keys by a continuous approximation of Zipf's law. The popular keys are scattered over the whole range. */
@NullMarked
final class Zipf {
    private static final double EXPONENT = 0.99;
    /** A prime above every number of keys, so multiplying by it permutes them. */
    private static final long SCATTER = 2_654_435_761L;

    private final int keys;
    private final double span;

    Zipf(int keys) {
        this.keys = keys;
        span = Math.pow(keys + 1.0, 1 - EXPONENT) - 1;
    }

    /** @param uniform a random number from 0 up to 1 */
    int key(double uniform) {
        long rank = (long) Math.pow(1 + uniform * span, 1 / (1 - EXPONENT)) - 1;
        return (int) (rank * SCATTER % keys);
    }
}
