package org.lockstep.bench.greedy;

import java.util.concurrent.atomic.LongAdder;

/**
 * What became of the operations of greedy clients. Thread-safe.
 *
 * @param offered requests sent, or connections begun
 * @param served answered without an error
 * @param refused answered with an error, or by the end of the connection
 */
record Tally(LongAdder offered, LongAdder served, LongAdder refused) {
    Tally() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }

    /** The three numbers since the last call, as a line. */
    String take() {
        return offered.sumThenReset() + " " + served.sumThenReset() + " " + refused.sumThenReset();
    }
}
