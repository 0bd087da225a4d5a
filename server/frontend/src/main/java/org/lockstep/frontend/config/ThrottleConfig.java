package org.lockstep.frontend.config;

import org.jspecify.annotations.NullMarked;

/**
 * ZooKeeper's throttles. A limit of 0 is none.
 *
 * @param handshakes how fast clients may come
 * @param requestsMax ordered requests of this server's clients that may be under way
 * @param dropsLate whether one is dropped that has waited for its session's timeout
 * @param waitMillisMax one that has waited for longer is refused
 * @param largeBytes a longer request is a large one
 * @param largeBytesMax of all large ones that are not answered yet
 */
@NullMarked
public record ThrottleConfig(
        Bucket handshakes, int requestsMax, boolean dropsLate, int waitMillisMax, int largeBytes, long largeBytesMax) {
    public static final ThrottleConfig OFF =
            new ThrottleConfig(new Bucket(0, 1, 1, -1, 0, 0, 0, 1, 1), 0, false, 0, 0, 0);

    /** The keys {@code connection_throttle_*}. A token is what a new session takes; without weights both are 1. */
    public record Bucket(
            int tokens,
            int fillMillis,
            int fillCount,
            int freezeMillis,
            double dropIncrease,
            double dropDecrease,
            double decreaseRatio,
            int newWeight,
            int renewWeight) {}
}
