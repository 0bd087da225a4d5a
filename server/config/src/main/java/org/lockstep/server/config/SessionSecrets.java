package org.lockstep.server.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The secrets from which a server derives session passwords.
 *
 * @param secret of {@code sessionSecretFile}; null if there is none
 * @param accepted of {@code sessionSecretAcceptedFile}, whose passwords are accepted but never issued
 * @param use {@code sessionSecretUse}: accepted, given or required
 */
@NullMarked
public record SessionSecrets(
        @Nullable SessionSecret secret, @Nullable SessionSecret accepted, String use) {
    private static final int LETTERS_MIN = 16;
    private static final List<Setting> FILES =
            List.of(Setting.SESSION_SECRET_FILE, Setting.SESSION_SECRET_ACCEPTED_FILE);
    private static final List<String> USES = List.of("accepted", "given", "required");

    /** Whether clients get passwords that are made with {@link #secret}, instead of ZooKeeper's. */
    public boolean isIssued() {
        return !use.equals("accepted");
    }

    /** Whether ZooKeeper's passwords are refused. */
    public boolean isRequired() {
        return use.equals("required");
    }

    static SessionSecrets of(Map<Setting, Object> values) {
        return new SessionSecrets(
                (SessionSecret) values.get(Setting.SESSION_SECRET_FILE),
                (SessionSecret) values.get(Setting.SESSION_SECRET_ACCEPTED_FILE),
                Objects.toString(values.get(Setting.SESSION_SECRET_USE), Setting.SESSION_SECRET_USE.absent));
    }

    /** Puts the three settings into {@code source}. */
    static void read(ConfigSource source) {
        String use = source.text(Setting.SESSION_SECRET_USE.key);
        if (use != null && !USES.contains(use)) {
            source.refuse(source.bad(
                    Setting.SESSION_SECRET_USE.key, use, "is not a valid value", "choose accepted, given or required"));
            return;
        }
        source.keep(Setting.SESSION_SECRET_USE, use == null ? Setting.SESSION_SECRET_USE.absent : use);
        for (Setting setting : List.of(Setting.SESSION_SECRET_USE, Setting.SESSION_SECRET_ACCEPTED_FILE)) {
            String value = source.text(setting.key);
            if (value != null && !source.has(Setting.SESSION_SECRET_FILE.key)) {
                source.refuse(source.bad(setting.key, value, "needs a secret", "add sessionSecretFile=FILE"));
            }
        }
        for (Setting setting : FILES) {
            String file = source.text(setting.key);
            source.keep(setting, file == null ? null : source.attempt(() -> readFile(source, setting.key, file), null));
        }
    }

    private static SessionSecret readFile(ConfigSource source, String key, String file) throws ConfigException {
        Path path = source.path(key, file);
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(path);
        } catch (IOException e) {
            throw source.bad(key, file, "cannot be read", "give a file that the server's user can read");
        }
        // The passwords of live sessions derive from this text: decoding it in any other way would expire them.
        String text = new String(bytes, StandardCharsets.UTF_8).strip();
        if (text.length() < LETTERS_MIN) {
            throw source.bad(
                    key,
                    file,
                    "holds fewer than " + LETTERS_MIN + " characters",
                    "fill it with: openssl rand -base64 32");
        }
        if (dependsOnEncoding(text)) {
            source.warnings()
                    .add(
                            source.place(key) + ": " + file + " has a byte order mark, CRLF line endings or an encoding"
                                    + " other than UTF-8, which is part of the secret; copy the file to all servers byte for byte");
        }
        return new SessionSecret(file, text);
    }

    private static boolean dependsOnEncoding(String text) {
        return text.chars().anyMatch(c -> "\uFEFF\uFFFD\0\r".indexOf(c) >= 0);
    }
}
