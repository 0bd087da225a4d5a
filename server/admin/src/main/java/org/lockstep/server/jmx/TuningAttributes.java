package org.lockstep.server.jmx;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.Setting;

/** The throttles and ZooKeeper's other tuning values, as read-only attributes of a server's bean. */
@NullMarked
final class TuningAttributes {
    private static final int NO_LIMIT = -1;

    private TuningAttributes() {}

    static Bean<ServerFacts> addTo(Bean<ServerFacts> bean) {
        bean.with("ConnectionMaxTokens", int.class, self -> bucket(self).tokens())
                .with("ConnectionTokenFillTime", int.class, self -> bucket(self).fillMillis())
                .with(
                        "ConnectionTokenFillCount",
                        int.class,
                        self -> bucket(self).fillCount())
                .with("ConnectionFreezeTime", int.class, self -> bucket(self).freezeMillis())
                .with(
                        "ConnectionDropIncrease",
                        double.class,
                        self -> bucket(self).dropIncrease())
                .with(
                        "ConnectionDropDecrease",
                        double.class,
                        self -> bucket(self).dropDecrease())
                .with(
                        "ConnectionDecreaseRatio",
                        double.class,
                        self -> bucket(self).decreaseRatio())
                .with("RequestThrottleLimit", int.class, self -> throttles(self).requestsMax())
                .with("RequestThrottleDropStale", boolean.class, self -> isOn(self, Setting.THROTTLE_DROP_STALE))
                .with("RequestStaleLatencyCheck", boolean.class, self -> isOn(self, Setting.THROTTLE_STALE_LATENCY))
                .with("RequestStaleConnectionCheck", boolean.class, self -> true)
                .with("ThrottledOpWaitTime", int.class, self -> throttles(self).waitMillisMax())
                .with("LargeRequestThreshold", int.class, self -> {
                    int bytes = throttles(self).largeBytes();
                    return bytes == 0 ? NO_LIMIT : bytes;
                })
                .with("LargeRequestMaxBytes", int.class, self ->
                        (int) Math.min(Integer.MAX_VALUE, throttles(self).largeBytesMax()));
        // Lockstep lacks what these would tune. Monitors that ask for them get the value that means off.
        return bean.with("ResponseCachingEnabled", boolean.class, self -> false)
                .with("RequestThrottleStallTime", int.class, self -> 0)
                .with("FlushDelay", long.class, self -> 0L)
                .with("MaxWriteQueuePollTime", long.class, self -> 0L)
                .with("MaxBatchSize", int.class, self -> 0)
                .with("CommitProcMaxReadBatchSize", int.class, self -> NO_LIMIT)
                .with("CommitProcMaxCommitBatchSize", int.class, self -> NO_LIMIT);
    }

    private static ThrottleConfig throttles(ServerFacts self) {
        return self.config().throttles();
    }

    private static ThrottleConfig.Bucket bucket(ServerFacts self) {
        return throttles(self).handshakes();
    }

    private static boolean isOn(ServerFacts self, Setting setting) {
        return Boolean.parseBoolean(self.config().text(setting));
    }
}
