package org.lockstep.frontend.config;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Random;
import java.util.random.RandomGenerator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes session passwords. A new session gets a random one. That of a session from ZooKeeper, or from below feature level 9, is a
 * pure function of its id.
 *
 * <p>ZooKeeper's own function is known to everybody, and so are the ids, which stand in the Stat of each ephemeral node: it
 * guards against mix-ups, not against attackers. With {@code sessionSecretFile}, nobody outside can compute such a password.
 *
 * <p>Belongs to one thread.
 */
public final class SessionPasswords {
    /** As ZooKeeper has them. */
    public static final SessionPasswords ZOOKEEPERS = new SessionPasswords(new SecureRandom(), null, null, false, false);

    private static final long SUPER_SECRET = 0xB3415C00L;
    private static final int BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";

    private final RandomGenerator random;
    private final Mac mac;
    private final Mac alsoAccepted;
    private final boolean given;
    private final boolean required;

    private SessionPasswords(RandomGenerator random, Mac mac, Mac alsoAccepted, boolean given, boolean required) {
        this.random = random;
        this.mac = mac;
        this.alsoAccepted = alsoAccepted;
        this.given = given;
        this.required = required;
    }

    /**
     * @param secret the same on every server
     * @param given clients get passwords made with it; else those are only accepted
     * @param required no others are accepted
     */
    public static SessionPasswords of(String secret, boolean given, boolean required) {
        return new SessionPasswords(ZOOKEEPERS.random, mac(secret), null, given, required);
    }

    /** The same, but passwords that were made with {@code secret} match too. */
    public SessionPasswords alsoAccepting(String secret) {
        return new SessionPasswords(random, mac, mac(secret), given, required);
    }

    /** The same, with another source of random passwords. */
    public SessionPasswords drawingFrom(RandomGenerator source) {
        return new SessionPasswords(source, mac, alsoAccepted, given, required);
    }

    public byte[] draw() {
        byte[] password = new byte[BYTES];
        random.nextBytes(password);
        return password;
    }

    private static Mac mac(String secret) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    /** The password that follows from this id. */
    public byte[] of(long sessionId) {
        return given ? secret(mac, sessionId) : zooKeepers(sessionId);
    }

    public boolean matches(long sessionId, byte[] password) {
        return password != null && (!required && MessageDigest.isEqual(zooKeepers(sessionId), password)
                || mac != null && MessageDigest.isEqual(secret(mac, sessionId), password)
                || alsoAccepted != null && MessageDigest.isEqual(secret(alsoAccepted, sessionId), password));
    }

    /** Whether there is a secret, which other servers may have otherwise. */
    public boolean haveSecret() {
        return mac != null;
    }

    private static byte[] secret(Mac mac, long sessionId) {
        return Arrays.copyOf(mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array()), BYTES);
    }

    private static byte[] zooKeepers(long sessionId) {
        byte[] password = new byte[BYTES];
        new Random(sessionId ^ SUPER_SECRET).nextBytes(password);
        return password;
    }
}
