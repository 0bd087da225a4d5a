package org.lockstep.server.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertPathValidatorException.Reason;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.TlsConfig;

/**
 * One pass over the certificates of a port's open connections. It can block, and is not thread-safe.
 *
 * <p>An expiry, or a revocation check that gets no answer, ends no connection. Nobody has withdrawn anything then, and
 * all clients and peers would be lost at once.
 */
@NullMarked
final class TrustReview {
    private static final Set<Reason> WITHDRAWALS =
            Set.of(BasicReason.REVOKED, BasicReason.INVALID_SIGNATURE, PKIXReason.NO_TRUST_ANCHOR);
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final TlsMaterial stores;
    private final Map<List<X509Certificate>, Optional<String>> verdicts = new HashMap<>();
    /** Their revocation checks time out. Waiting for each of their certificates would delay all others. */
    private final Set<X500Principal> silentIssuers = new HashSet<>();

    TrustReview(TlsMaterial stores) {
        this.stores = stores;
    }

    /** Why a connection with these certificates, which may be none, must end. */
    Optional<String> whyDistrusted(List<X509Certificate> chain) {
        if (chain.isEmpty()) {
            return stores.config().clientAuth() == TlsConfig.ClientAuth.NEED
                    ? Optional.of("it has presented no certificate, which is now required")
                    : Optional.empty();
        }
        // The client port follows a change of identities by itself.
        if (stores.config().https() && stores.config().clientAuth() == TlsConfig.ClientAuth.NONE) {
            return Optional.of("its certificate no longer admits it to this port");
        }
        if (stores.config().supplier() != null
                || silentIssuers.contains(chain.getFirst().getIssuerX500Principal())) {
            return Optional.empty();
        }
        return verdicts.computeIfAbsent(chain, this::judge);
    }

    /** If the chain is out of order, the JDK reports every failure as a missing CA. */
    private Optional<String> judge(List<X509Certificate> chain) {
        List<X509Certificate> ordered = inIssuerOrder(chain);
        Optional<String> verdict = check(ordered);
        // The other certificates may lead to another CA.
        return verdict.isEmpty() || ordered.size() == Set.copyOf(chain).size() ? verdict : check(chain);
    }

    private Optional<String> check(List<X509Certificate> chain) {
        var trust = stores.trustManager(false, false);
        long beganNanos = System.nanoTime();
        try {
            trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
        } catch (CertificateException e) {
            if (trust.getAcceptedIssuers().length == 0 || isWithdrawal(e)) {
                return Optional.ofNullable(e.getMessage());
            }
            if (System.nanoTime() - beganNanos > SILENCE_NANOS) {
                silentIssuers.add(chain.getFirst().getIssuerX500Principal());
            }
        }
        return Optional.empty();
    }

    private static boolean isWithdrawal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof CertPathBuilderException
                        || cause instanceof CertPathValidatorException invalid
                                && WITHDRAWALS.contains(invalid.getReason()));
    }

    private static List<X509Certificate> inIssuerOrder(List<X509Certificate> chain) {
        List<X509Certificate> ordered = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(chain.getFirst());
        while (next.isPresent()) {
            ordered.add(next.get());
            X500Principal issuer = next.get().getIssuerX500Principal();
            next = chain.stream()
                    .filter(other -> other.getSubjectX500Principal().equals(issuer) && !ordered.contains(other))
                    .findFirst();
        }
        return ordered;
    }
}
