package org.lockstep.server.config;

import java.util.Map;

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
public record ThrottleConfig(Bucket handshakes, int requestsMax, boolean dropsLate, int waitMillisMax, int largeBytes,
        long largeBytesMax) {
    public static final ThrottleConfig OFF = new ThrottleConfig(new Bucket(0, 1, 1, -1, 0, 0, 0, 1, 1), 0, false, 0, 0, 0);

    /** The keys {@code connection_throttle_*}. A token is what a new session takes; without weights both are 1. */
    public record Bucket(int tokens, int fillMillis, int fillCount, int freezeMillis, double dropIncrease, double dropDecrease,
            double decreaseRatio, int newWeight, int renewWeight) {}

    static ThrottleConfig of(Map<Setting, Object> values) {
        boolean weighs = (Boolean) values.get(Setting.THROTTLE_WEIGHTS);
        Bucket bucket = new Bucket((Integer) values.get(Setting.THROTTLE_TOKENS),
                (Integer) values.get(Setting.THROTTLE_FILL_TIME), (Integer) values.get(Setting.THROTTLE_FILL_COUNT),
                (Integer) values.get(Setting.THROTTLE_FREEZE_TIME), (Double) values.get(Setting.THROTTLE_DROP_INCREASE),
                (Double) values.get(Setting.THROTTLE_DROP_DECREASE), (Double) values.get(Setting.THROTTLE_DECREASE_RATIO),
                weighs ? (Integer) values.get(Setting.THROTTLE_NEW_WEIGHT) : 1,
                weighs ? (Integer) values.get(Setting.THROTTLE_RENEW_WEIGHT) : 1);
        return new ThrottleConfig(bucket, (Integer) values.get(Setting.THROTTLE_REQUESTS),
                (Boolean) values.get(Setting.THROTTLE_DROP_STALE) && (Boolean) values.get(Setting.THROTTLE_STALE_LATENCY),
                (Integer) values.get(Setting.THROTTLE_WAIT_TIME), (Integer) values.get(Setting.LARGE_REQUEST_THRESHOLD),
                (Long) values.get(Setting.LARGE_REQUEST_MAX_BYTES));
    }
}
