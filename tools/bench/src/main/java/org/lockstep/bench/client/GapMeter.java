package org.lockstep.bench.client;

import org.jspecify.annotations.NullMarked;

/** Counts acknowledgements and finds the longest time without one. Times are in nanoseconds. Thread-safe. */
@NullMarked
final class GapMeter {
    private long last;
    private long longest;
    private long count;

    GapMeter(long now) {
        last = now;
    }

    synchronized void acknowledged(long now) {
        longest = Math.max(longest, now - last);
        last = Math.max(last, now);
        count++;
    }

    synchronized long count() {
        return count;
    }

    synchronized long sinceLast(long now) {
        return now - last;
    }

    /** The longest gap since the last call. One that has not ended counts with its length so far, and again later. */
    synchronized long takeLongest(long now) {
        long taken = Math.max(longest, now - last);
        longest = 0;
        return taken;
    }
}
