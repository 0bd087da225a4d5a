package org.lockstep.server.http;

import java.util.Locale;

/** Keeps passwords and digests out of what everybody may read. */
final class Secrets {
    static final String MASK = "***";

    private Secrets() {}

    /** Whether the value of this system property is nobody's business. */
    static boolean isSecret(String key) {
        String lower = key.toLowerCase(Locale.ROOT);
        return lower.contains("password") || lower.contains("passwd") || lower.contains("superdigest") || lower.contains("secret");
    }
}
