package org.lockstep.server.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A certificate that a port depends on, and when its expiry is announced.
 *
 * @param source the store that holds it, for messages
 */
@NullMarked
public record CertificateExpiry(X509Certificate certificate, Role role, String source) {
    private static final Duration NOTICE_MAX = Duration.ofDays(30);
    /** Automatic renewal usually happens with a sixth to a half of the lifetime left, and must raise no alarm. */
    private static final int NOTICES_PER_LIFETIME = 10;

    /** What the port needs a certificate for. */
    public enum Role {
        /** The server's own certificate. */
        SERVER,
        /** A CA between the server's certificate and its root. */
        INTERMEDIATE,
        /** The root of the server's certificate, or the trusted certificate that expires last. */
        ROOT,
        /** Any other trusted certificate. It may be a leftover of a rotation, so it is ignored once it has expired. */
        OTHER_TRUSTED
    }

    public Instant end() {
        return certificate.getNotAfter().toInstant();
    }

    public String subject() {
        return certificate.getSubjectX500Principal().getName();
    }

    public boolean matters(Instant now) {
        return role != Role.OTHER_TRUSTED || !isExpired(now);
    }

    public boolean isExpired(Instant now) {
        return now.isAfter(end());
    }

    /** Whether it is still valid, but in the last tenth of its lifetime and its last 30 days. */
    public boolean expiresSoon(Instant now) {
        Duration share =
                Duration.between(certificate.getNotBefore().toInstant(), end()).dividedBy(NOTICES_PER_LIFETIME);
        Duration notice = share.compareTo(NOTICE_MAX) < 0 ? share : NOTICE_MAX;
        return !isExpired(now) && now.isAfter(end().minus(notice));
    }
}
