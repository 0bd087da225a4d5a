package org.lockstep.server.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * A file with keys or certificates.
 *
 * @param key the setting that names it, for messages
 * @param type {@code PEM}, or a type of {@link java.security.KeyStore}
 * @param password null when there is none here
 * @param passwordFile where it is instead; null when there is no such file
 */
public record StoreConfig(String key, Path file, String type, String password, Path passwordFile) {
    static final List<String> TYPES = List.of("PEM", "JKS", "PKCS12", "BCFKS");

    /** The type that the name of {@code file} tells; null when it tells none. */
    static String typeOf(String file) {
        String name = file.toLowerCase(Locale.ROOT);
        if (name.endsWith(".p12") || name.endsWith(".pfx") || name.endsWith(".pkcs12")) {
            return "PKCS12";
        }
        return TYPES.stream().filter(type -> name.endsWith("." + type.toLowerCase(Locale.ROOT))).findFirst().orElse(null);
    }

    /** The password, read anew from its file; empty when there is none. */
    public String readPassword() throws IOException {
        if (passwordFile == null) {
            return password == null ? "" : password;
        }
        try {
            return TextFiles.read(passwordFile).trim().lines().findFirst().orElse("").trim();
        } catch (CharConversionException e) {
            throw new CharConversionException(passwordFile + ": " + e.getMessage());
        }
    }

    /** To append to an error: a hint if the password is missing, quoted or commented. Never shows the password. */
    public String passwordHint() {
        try {
            String given = readPassword();
            if (given.isEmpty() && passwordFile != null) {
                return "; the password file " + passwordFile + " is empty";
            }
            return ConfigSyntax.plain(given).equals(given) ? ""
                : "; the password in " + (passwordFile == null ? "the configuration" : passwordFile) + " is used exactly as"
                    + " written, so remove any quotes or trailing comment that are not part of it";
        } catch (IOException e) {
            return "";
        }
    }

    /** Says nothing of the password. */
    @Override
    public String toString() {
        return key + "=" + file;
    }
}
