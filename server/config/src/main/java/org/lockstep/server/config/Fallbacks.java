package org.lockstep.server.config;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Settings whose invalid values do not stop a server. ZooKeeper or an earlier release starts with such values, so this
 * one must too. No fallback may expose more than the operator asked for.
 */
@NullMarked
final class Fallbacks {
    /** Tuning that is harmless at its default. */
    private static final Set<Setting> TO_DEFAULT = EnumSet.of(
            Setting.IO_THREADS,
            Setting.THROTTLE_TOKENS,
            Setting.THROTTLE_FILL_TIME,
            Setting.THROTTLE_FILL_COUNT,
            Setting.THROTTLE_FREEZE_TIME,
            Setting.THROTTLE_DROP_INCREASE,
            Setting.THROTTLE_DROP_DECREASE,
            Setting.THROTTLE_DECREASE_RATIO,
            Setting.THROTTLE_NEW_WEIGHT,
            Setting.THROTTLE_RENEW_WEIGHT,
            Setting.THROTTLE_REQUESTS,
            Setting.THROTTLE_WAIT_TIME,
            Setting.LARGE_REQUEST_THRESHOLD,
            Setting.LARGE_REQUEST_MAX_BYTES,
            Setting.MULTI_READ_MAX_OPS,
            Setting.MULTI_READ_MAX_RESPONSE_BYTES,
            Setting.ADMIN_IDLE_TIMEOUT,
            Setting.PEER_PORT_ATTEMPTS,
            Setting.QUORUM_PORT_UNIFICATION,
            Setting.MAX_CNXNS,
            Setting.HANDSHAKE_TIMEOUT,
            Setting.GLOBAL_OUTSTANDING_LIMIT,
            Setting.JUTE_MAX_BUFFER,
            Setting.HANDSHAKES,
            Setting.FSYNC_WARNING,
            Setting.CONTAINER_CHECK_INTERVAL,
            Setting.CONTAINER_MAX_PER_MINUTE,
            Setting.CONTAINER_MAX_NEVER_USED,
            Setting.QUORUM_SASL_THREADS);

    /** A number below the range becomes the minimum. */
    private static final Set<Setting> TO_MINIMUM = EnumSet.of(
            Setting.LISTEN_BACKLOG,
            Setting.MULTI_READ_MAX_RESPONSE_BYTES,
            Setting.GLOBAL_OUTSTANDING_LIMIT,
            Setting.JUTE_MAX_BUFFER,
            Setting.HANDSHAKES,
            Setting.FSYNC_WARNING);

    /** A number above the range becomes the maximum. */
    private static final Set<Setting> TO_MAXIMUM = EnumSet.of(
            Setting.TICK_TIME,
            Setting.MULTI_READ_MAX_RESPONSE_BYTES,
            Setting.GLOBAL_OUTSTANDING_LIMIT,
            Setting.JUTE_MAX_BUFFER,
            Setting.HANDSHAKES,
            Setting.FSYNC_WARNING,
            Setting.QUORUM_SASL_THREADS);

    private Fallbacks() {}

    /** Whether an invalid value of {@code setting} is replaced by its default, with a warning. */
    static boolean usesDefault(Setting setting) {
        return TO_DEFAULT.contains(setting);
    }

    /** Returns the nearest limit of the setting's range if that replaces {@code number}, otherwise {@code number}. */
    static long capped(Setting setting, long number) {
        long raised = TO_MINIMUM.contains(setting) ? Math.max(number, setting.form.min()) : number;
        return TO_MAXIMUM.contains(setting) ? Math.min(raised, setting.form.max()) : raised;
    }

    /** Reads the HTTP ports. An invalid one stays closed: its default might be a port that nobody wants open. */
    static void readHttpPorts(ConfigSource source) {
        if (!source.tolerate(() -> source.value(Setting.ADMIN_PORT), "The admin server is not started")) {
            source.keep(Setting.ADMIN_ENABLED, false);
        }
        if (!source.tolerate(() -> source.value(Setting.METRICS_PORT), "The metrics port is not opened")) {
            source.keep(Setting.METRICS_PROVIDER, "");
        }
    }
}
