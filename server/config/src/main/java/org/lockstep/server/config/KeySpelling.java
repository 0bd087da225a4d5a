package org.lockstep.server.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the documented spelling of a key that was typed in another letter case. */
@NullMarked
final class KeySpelling {
    /** Keys that are checked although they are not settings. */
    private static final List<String> OTHER_KEYS = List.of("electionAlg", "audit.impl.class");

    private static final List<String> PREFIXES = List.of("server.", "group.", "weight.", "authProvider.", "superUser.");
    private static final Map<String, Setting> SETTINGS = new HashMap<>();

    static {
        for (Setting setting : Setting.values()) {
            SETTINGS.put(setting.key.toLowerCase(Locale.ROOT), setting);
        }
    }

    private KeySpelling() {}

    /** Returns the documented spelling, or {@code key} itself if it is unknown. */
    static String canonical(String key) {
        for (String prefix : PREFIXES) {
            if (key.regionMatches(true, 0, prefix, 0, prefix.length())) {
                return prefix + key.substring(prefix.length());
            }
        }
        Setting setting = setting(key);
        return setting != null
                ? setting.key
                : OTHER_KEYS.stream().filter(key::equalsIgnoreCase).findFirst().orElse(key);
    }

    /** Returns the setting that {@code key} names, in any letter case. */
    static @Nullable Setting setting(String key) {
        String lower = key.toLowerCase(Locale.ROOT);
        return lower.startsWith("superuser.") ? Setting.SASL_SUPER_USER : SETTINGS.get(lower);
    }

    /** True if the server reads this key, given in its documented spelling. */
    static boolean isKnown(String key) {
        return setting(key) != null
                || OTHER_KEYS.contains(key)
                || PREFIXES.stream().anyMatch(key::startsWith);
    }
}
