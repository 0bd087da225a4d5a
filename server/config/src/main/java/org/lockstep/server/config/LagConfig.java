package org.lockstep.server.config;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LagOptions;

/** Reads {@code lagTimeout} and {@code standby}. */
@NullMarked
final class LagConfig {
    private static final String AUTO = "auto";
    private static final String OFF = "off";
    private static final int MILLIS_MIN = 50;

    private LagConfig() {}

    static void read(ConfigSource source, int failureTimeoutMillis) {
        source.keep(Setting.LAG_TIMEOUT, source.attempt(() -> readTimeout(source, failureTimeoutMillis), AUTO));
        source.flag(Setting.STANDBY);
    }

    private static String readTimeout(ConfigSource source, int millisMax) throws ConfigException {
        String given = source.text(Setting.LAG_TIMEOUT.key);
        String value = given == null ? AUTO : given.toLowerCase(Locale.ROOT);
        boolean isMillis = value.matches("[0-9]{1,9}")
                && Integer.parseInt(value) >= MILLIS_MIN
                && Integer.parseInt(value) <= millisMax;
        if (!isMillis && !value.equals(AUTO) && !value.equals(OFF)) {
            throw source.bad(
                    Setting.LAG_TIMEOUT.key,
                    given,
                    "is not a valid timeout",
                    "choose auto, off, or milliseconds from " + MILLIS_MIN + " to failureTimeout (" + millisMax + ")");
        }
        return value;
    }

    static LagOptions of(Map<Setting, Object> values) {
        String timeout = String.valueOf(values.getOrDefault(Setting.LAG_TIMEOUT, AUTO));
        long nanos = switch (timeout) {
            case AUTO -> LagOptions.MEASURED;
            case OFF -> LagOptions.DISABLED;
            default -> TimeUnit.MILLISECONDS.toNanos(Long.parseLong(timeout));
        };
        return new LagOptions(nanos, Boolean.TRUE.equals(values.get(Setting.STANDBY)));
    }
}
