package org.lockstep.server.config;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.SharedSettings;

/**
 * When this server lets the ensemble move to a higher feature level.
 *
 * @param highest the highest level that it allows
 * @param automatic whether it waits for {@code delayMillis} after its start; otherwise it requests that level at once
 */
@NullMarked
public record FeatureLevelConfig(int highest, boolean automatic, int delayMillis) {
    static final String AUTO = "auto";

    /** Reads and checks {@code featureLevel}. */
    static String read(ConfigSource source) throws ConfigException {
        String value = source.text(Setting.FEATURE_LEVEL.key);
        if (value == null || value.equalsIgnoreCase(AUTO)) {
            return AUTO;
        }
        if (value.matches("[1-9]") && Integer.parseInt(value) < SharedSettings.LEVEL_OLDEST_SERVED) {
            throw source.bad(
                    Setting.FEATURE_LEVEL.key,
                    value,
                    "is below level " + SharedSettings.LEVEL_OLDEST_SERVED + ", the lowest that this release serves",
                    "remove it. " + SharedSettings.UPGRADE_ADVICE);
        }
        if (!value.matches("[1-9]") || Integer.parseInt(value) > SharedSettings.LEVEL_MAX) {
            throw source.bad(
                    Setting.FEATURE_LEVEL.key,
                    value,
                    "is not a feature level of this release",
                    "choose auto, or a number from " + SharedSettings.LEVEL_OLDEST_SERVED + " to "
                            + SharedSettings.LEVEL_MAX);
        }
        return value;
    }

    static FeatureLevelConfig of(Map<Setting, Object> values) {
        String level = String.valueOf(values.get(Setting.FEATURE_LEVEL));
        boolean automatic = level.equals(AUTO);
        return new FeatureLevelConfig(
                automatic ? SharedSettings.LEVEL_MAX : Integer.parseInt(level), automatic, (Integer)
                        values.getOrDefault(Setting.FEATURE_LEVEL_DELAY, 0));
    }
}
