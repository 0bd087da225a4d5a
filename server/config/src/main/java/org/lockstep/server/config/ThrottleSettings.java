package org.lockstep.server.config;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.config.ThrottleConfig.Bucket;

/** Maps ZooKeeper's throttle keys to the front end's options. */
@NullMarked
final class ThrottleSettings {
    private ThrottleSettings() {}

    static ThrottleConfig of(Function<Setting, Object> values) {
        boolean weighs = (Boolean) values.apply(Setting.THROTTLE_WEIGHTS);
        Bucket bucket = new Bucket(
                (Integer) values.apply(Setting.THROTTLE_TOKENS),
                (Integer) values.apply(Setting.THROTTLE_FILL_TIME),
                (Integer) values.apply(Setting.THROTTLE_FILL_COUNT),
                (Integer) values.apply(Setting.THROTTLE_FREEZE_TIME),
                (Double) values.apply(Setting.THROTTLE_DROP_INCREASE),
                (Double) values.apply(Setting.THROTTLE_DROP_DECREASE),
                (Double) values.apply(Setting.THROTTLE_DECREASE_RATIO),
                weighs ? (Integer) values.apply(Setting.THROTTLE_NEW_WEIGHT) : 1,
                weighs ? (Integer) values.apply(Setting.THROTTLE_RENEW_WEIGHT) : 1);
        return new ThrottleConfig(
                bucket,
                (Integer) values.apply(Setting.THROTTLE_REQUESTS),
                (Boolean) values.apply(Setting.THROTTLE_DROP_STALE)
                        && (Boolean) values.apply(Setting.THROTTLE_STALE_LATENCY),
                (Integer) values.apply(Setting.THROTTLE_WAIT_TIME),
                (Integer) values.apply(Setting.LARGE_REQUEST_THRESHOLD),
                (Long) values.apply(Setting.LARGE_REQUEST_MAX_BYTES));
    }
}
