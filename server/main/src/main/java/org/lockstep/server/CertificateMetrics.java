package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import java.time.Instant;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.tls.CertificateExpiry;

/** The expiry of the certificates that the ports use now. It is computed when read, so it needs no timer. */
@NullMarked
final class CertificateMetrics {
    private final Supplier<List<CertificateExpiry>> inUse;

    private CertificateMetrics(Supplier<List<CertificateExpiry>> inUse) {
        this.inUse = inUse;
    }

    /** The main event loop calls {@code inUse} too, so it must not block. */
    static void register(MetricRegistry registry, Supplier<List<CertificateExpiry>> inUse) {
        CertificateMetrics metrics = new CertificateMetrics(inUse);
        registry.gauge("tls.certificates.expiring", () -> () -> metrics.count(CertificateExpiry::expiresSoon));
        registry.gauge("tls.certificates.expired", () -> () -> metrics.count(CertificateExpiry::isExpired));
        registry.gauge("tls.first.expiry.time.seconds", () -> metrics::firstExpirySeconds);
    }

    /** A certificate that several ports use counts once. */
    private long count(BiPredicate<CertificateExpiry, Instant> condition) {
        Instant now = Instant.now();
        return watched(now)
                .filter(each -> condition.test(each, now))
                .map(CertificateExpiry::certificate)
                .distinct()
                .count();
    }

    /** Null without TLS, which omits the metric. */
    private @Nullable Long firstExpirySeconds() {
        return watched(Instant.now())
                .map(each -> each.end().getEpochSecond())
                .min(Long::compare)
                .orElse(null);
    }

    private Stream<CertificateExpiry> watched(Instant now) {
        return inUse.get().stream().filter(each -> each.matters(now));
    }
}
