package org.lockstep.server.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;
import org.lockstep.server.tls.CertificateExpiry.Role;

/** Picks the certificates of a port's stores whose expiry would break it. An alarm about any other would be noise. */
@NullMarked
final class WatchedCertificates {
    /** A trust store with more is a bundle of public CAs, some of which are always about to expire. */
    private static final int OWN_TRUSTED_MAX = 20;

    private static final Comparator<X509Certificate> BY_END = Comparator.comparing(X509Certificate::getNotAfter);

    private final TlsConfig config;
    private final List<X509Certificate> trusted;
    private final Map<X509Certificate, CertificateExpiry> watched = new LinkedHashMap<>();

    private WatchedCertificates(TlsConfig config, List<X509Certificate> trusted) {
        this.config = config;
        this.trusted = trusted;
    }

    static List<CertificateExpiry> of(TlsConfig config, List<KeyEntry> keys, List<X509Certificate> trusted) {
        WatchedCertificates selection = new WatchedCertificates(config, trusted);
        selection.addKeys(keys);
        if (config.trustStore() != null
                && config.clientAuth() != TlsConfig.ClientAuth.NONE
                && trusted.size() <= OWN_TRUSTED_MAX) {
            selection.addTrusted();
        }
        return List.copyOf(selection.watched.values());
    }

    /** As in a handshake, keys that do not work count only if there are no others. */
    private void addKeys(List<KeyEntry> keys) {
        List<KeyEntry> working =
                keys.stream().filter(entry -> entry.problem().isEmpty()).toList();
        List<KeyEntry> used = working.isEmpty() ? keys : working;
        List<X509Certificate> own =
                used.stream().map(entry -> entry.chain().get(0)).toList();
        used.stream()
                .map(KeyEntry::chain)
                .filter(chain -> !isReplaced(chain.get(0), own))
                .forEach(this::addPathToRoot);
    }

    private void addPathToRoot(List<X509Certificate> chain) {
        X509Certificate current = chain.get(0);
        add(current, Role.SERVER, source(config.keyStore()));
        Set<X509Certificate> visited = new HashSet<>(); // CAs can sign each other
        while (!isRoot(current) && visited.add(current)) {
            Optional<X509Certificate> issuer = issuerOf(current, chain);
            if (issuer.isEmpty()) {
                return;
            }
            current = issuer.get();
            boolean isTrusted = trusted.contains(current);
            add(
                    current,
                    isTrusted || isRoot(current) ? Role.ROOT : Role.INTERMEDIATE,
                    isTrusted ? trustSource() : source(config.keyStore()));
        }
    }

    /** Validation ends at a trusted root, so that takes precedence over an older or cross-signed copy in the chain. */
    private Optional<X509Certificate> issuerOf(X509Certificate certificate, List<X509Certificate> chain) {
        return lastIssuer(certificate, trusted.stream().filter(WatchedCertificates::isRoot))
                .or(() -> lastIssuer(certificate, chain.stream()))
                .or(() -> lastIssuer(certificate, trusted.stream()));
    }

    private void addTrusted() {
        trusted.stream().max(BY_END).ifPresent(last -> add(last, Role.ROOT, trustSource()));
        trusted.stream()
                .filter(each -> !isReplaced(each, trusted))
                .forEach(each -> add(each, Role.OTHER_TRUSTED, trustSource()));
    }

    private void add(X509Certificate certificate, Role role, String source) {
        watched.putIfAbsent(certificate, new CertificateExpiry(certificate, role, source));
    }

    private String trustSource() {
        return config.trustStore() == null ? "the JDK's trust store" : source(config.trustStore());
    }

    private static String source(StoreConfig store) {
        return store.file().toString();
    }

    private static boolean isReplaced(X509Certificate certificate, List<X509Certificate> others) {
        return others.stream()
                .anyMatch(other -> other.getSubjectX500Principal().equals(certificate.getSubjectX500Principal())
                        && BY_END.compare(other, certificate) > 0);
    }

    private static boolean isRoot(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static Optional<X509Certificate> lastIssuer(
            X509Certificate certificate, Stream<X509Certificate> candidates) {
        return candidates.filter(each -> hasSigned(each, certificate)).max(BY_END);
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }
}
