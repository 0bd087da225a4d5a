package org.lockstep.server;

import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.server.config.SessionSecret;
import org.lockstep.server.config.SessionSecrets;

/**
 * A server's session secrets in a form that other servers can compare with their own. A fingerprint is the start of the
 * password for an id that no session has, so it reveals less than the password that every client gets.
 *
 * @param secrets one fingerprint for each secret, that of {@code sessionSecretFile} first
 */
@NullMarked
record SecretFingerprints(boolean issued, boolean required, List<String> secrets) {
    private static final long NO_SESSION = 0;
    private static final int BYTES = 4;
    private static final Pattern TEXT = Pattern.compile("accepted|(accepted|given|required)( \\p{XDigit}+)+");

    static SecretFingerprints of(SessionSecrets secrets) {
        return new SecretFingerprints(
                secrets.isIssued(),
                secrets.isRequired(),
                Stream.of(secrets.secret(), secrets.accepted())
                        .filter(Objects::nonNull)
                        .map(SecretFingerprints::fingerprint)
                        .toList());
    }

    private static String fingerprint(SessionSecret secret) {
        byte[] password = SessionPasswords.of(secret.text(), true, true).of(NO_SESSION);
        return HexFormat.of().formatHex(password, 0, BYTES);
    }

    /** Empty for what {@link #text} does not return. */
    static Optional<SecretFingerprints> parse(@Nullable String text) {
        if (text == null || !TEXT.matcher(text).matches()) {
            return Optional.empty();
        }
        List<String> words = List.of(text.split(" "));
        return Optional.of(new SecretFingerprints(
                !words.get(0).equals("accepted"), words.get(0).equals("required"), words.subList(1, words.size())));
    }

    String text() {
        String use = required ? "required" : issued ? "given" : "accepted";
        return secrets.isEmpty() ? use : use + " " + String.join(" ", secrets);
    }

    /** Whether a client that got its password from {@code other} can continue its session here. */
    boolean acceptsPasswordsOf(SecretFingerprints other) {
        return other.issued ? secrets.contains(other.secrets.get(0)) : !required;
    }

    /** Whether each has a secret that the other lacks. No step of introducing or changing a secret leads there. */
    boolean differsFrom(SecretFingerprints other) {
        return !secrets.containsAll(other.secrets) && !other.secrets.containsAll(secrets);
    }
}
