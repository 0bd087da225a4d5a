package org.lockstep.server.http;

import java.util.Locale;
import java.util.stream.Collectors;

/** Keeps passwords and digests out of what everybody may read. */
final class Secrets {
    static final String MASK = "***";

    private Secrets() {}

    /** Whether the value of this key of zoo.cfg, or of this system property, is nobody's business. */
    static boolean isSecret(String key) {
        String lower = key.toLowerCase(Locale.ROOT);
        return lower.contains("password") || lower.contains("passwd") || lower.contains("superdigest") || lower.contains("secret");
    }

    /** A file of {@code key=value} lines with the secret values masked. */
    static String masked(String lines) {
        return lines.lines().map(line -> {
            String key = line.strip().split("[=:\\s]", 2)[0];
            return isSecret(key) ? key + "=" + MASK : line;
        }).collect(Collectors.joining("\n", "", "\n"));
    }
}
