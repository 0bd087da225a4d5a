package org.lockstep.server.doctor;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.tls.CertificateExpiry;
import org.lockstep.server.tls.CertificateExpiry.Role;
import org.lockstep.server.tls.TlsCheck;

/** Whether the key and trust stores work, and when their certificates expire. */
@NullMarked
final class CertificateCheck {
    private static final String SUBJECT = "TLS";

    private CertificateCheck() {}

    static void run(ServerConfig config, Report report) {
        TlsCheck.problems(config).forEach(problem -> report.fail(SUBJECT, problem));
        Instant now = Instant.now();
        List<CertificateExpiry> watched = TlsCheck.certificates(config).stream()
                .filter(each -> each.matters(now))
                .sorted(Comparator.comparing(CertificateExpiry::end).thenComparing(CertificateExpiry::role))
                .toList();
        Set<String> reported = new HashSet<>(); // ports often share their files
        for (CertificateExpiry each : watched) {
            if ((each.isExpired(now) || each.expiresSoon(now)) && reported.add(name(each) + each.end())) {
                announce(each, now, report);
            }
        }
        if (reported.isEmpty() && !watched.isEmpty()) {
            CertificateExpiry first = watched.get(0);
            report.ok(SUBJECT, "the first to expire is " + name(first) + ", at " + first.end());
        }
    }

    private static void announce(CertificateExpiry expiry, Instant now, Report report) {
        String remedy =
                expiry.role() == Role.OTHER_TRUSTED ? "; renew it, or remove it if nobody needs it" : "; renew it";
        if (!expiry.isExpired(now)) {
            report.warn(SUBJECT, name(expiry) + " expires at " + expiry.end() + remedy);
            return;
        }
        String expired = name(expiry) + " expired at " + expiry.end() + remedy;
        // The server's own certificate is among the problems above. Java ignores a root's dates, unlike OpenSSL.
        if (expiry.role() == Role.INTERMEDIATE) {
            report.fail(SUBJECT, expired);
        } else if (expiry.role() == Role.ROOT) {
            report.warn(SUBJECT, expired);
        }
    }

    private static String name(CertificateExpiry expiry) {
        return (expiry.role() == Role.SERVER ? "the certificate " : "the CA certificate ") + expiry.subject() + " in "
                + expiry.source();
    }
}
