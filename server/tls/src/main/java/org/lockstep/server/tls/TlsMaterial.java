package org.lockstep.server.tls;

import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key store and trust store of one configuration, as they were when they were read.
 *
 * <p>A store that cannot be loaded is an exception. One that loads but is useless is a {@linkplain #problems problem},
 * which stops only a server that has no other way to serve.
 */
@NullMarked
final class TlsMaterial {
    private static final Logger LOG = LoggerFactory.getLogger(TlsMaterial.class);
    private static final char[] IN_MEMORY_PASSWORD = "never leaves this process".toCharArray();

    private final TlsConfig config;
    private final List<KeyEntry> keys;
    private final @Nullable X509ExtendedTrustManager trust;
    private final ProviderChoice provider;

    private TlsMaterial(TlsConfig config, List<KeyEntry> keys, @Nullable X509ExtendedTrustManager trust)
            throws ConfigException {
        this.config = config;
        this.keys = keys;
        this.trust = trust;
        List<X509Certificate> authorities =
                trust == null || config.trustStore() == null ? List.of() : List.of(trust.getAcceptedIssuers());
        this.provider = ProviderChoice.of(config, keys, authorities);
    }

    /** Reads the stores, unless a supplier class replaces them. */
    static TlsMaterial load(TlsConfig config) throws ConfigException {
        return config.supplier() != null
                ? new TlsMaterial(config, List.of(), null)
                : new TlsMaterial(config, KeyFiles.keys(config.keyStore()), loadTrust(config));
    }

    private static X509ExtendedTrustManager loadTrust(TlsConfig config) throws ConfigException {
        StoreConfig store = config.trustStore();
        try {
            TrustManagerFactory factory;
            if (Revocation.checks(config)) {
                factory = Revocation.trusted(config);
            } else {
                factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                factory.init(store == null ? null : KeyFiles.authorities(store));
            }
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw store != null
                    ? KeyFiles.unusable(store, "certificates", e)
                    : new ConfigException(
                            "the JDK's trusted certificates cannot be read: " + e.getMessage()
                                    + "; configure a trust store of your own",
                            e);
        }
    }

    TlsConfig config() {
        return config;
    }

    ProviderChoice provider() {
        return provider;
    }

    /** The certificates whose expiry would break this port; none with a supplier class. */
    List<CertificateExpiry> certificates() {
        return trust == null ? List.of() : WatchedCertificates.of(config, keys, List.of(trust.getAcceptedIssuers()));
    }

    /** The keys. Of several, PKIX picks one that is valid and fits its purpose, as in ZooKeeper. */
    KeyManagerFactory keyManagers(boolean forBoringSsl) throws GeneralSecurityException, IOException {
        // JKS accepts a chain in any order, and gives out a key without a costly derivation.
        KeyStore store = KeyStore.getInstance(config.keyStore().type().equals("BCFKS") ? "BCFKS" : "JKS");
        store.load(null, null);
        for (KeyEntry entry : keys) {
            store.setKeyEntry(
                    "key" + store.size(),
                    entry.key(),
                    IN_MEMORY_PASSWORD,
                    entry.chain().toArray(X509Certificate[]::new));
        }
        KeyManagerFactory factory = keys.size() > 1 || !forBoringSsl
                ? KeyManagerFactory.getInstance("PKIX")
                : new OpenSslCachingX509KeyManagerFactory(
                        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm()));
        factory.init(store, IN_MEMORY_PASSWORD);
        return factory;
    }

    /** Checks the other side's certificates; the parameters are explained at {@link CertificateChecker}. */
    X509ExtendedTrustManager trustManager(boolean anyUsage, boolean resumes) {
        if (trust == null) {
            throw new IllegalStateException("a supplier class has its own trust manager");
        }
        return new CertificateChecker(
                trust,
                config.trustStore() == null
                        ? "the JDK's trust store"
                        : config.trustStore().toString(),
                anyUsage,
                resumes);
    }

    /** Whether this server could authenticate as a client. */
    boolean allowsClientAuth() {
        return keys.isEmpty() || keys.stream().anyMatch(KeyEntry::allowsClientAuth);
    }

    /** What keeps handshakes from succeeding, each with its file and remedy. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        keyProblem().ifPresent(problems::add);
        trustProblem().ifPresent(problems::add);
        return problems;
    }

    /** Throws if no handshake can succeed, even with a client that does not check certificates. */
    void requireUsable() throws ConfigException {
        Optional<String> problem = keys.stream().anyMatch(KeyEntry::isPair) ? Optional.empty() : keyProblem();
        if (config.clientAuth() == TlsConfig.ClientAuth.NEED) {
            problem = problem.or(this::trustProblem);
        }
        if (problem.isPresent()) {
            throw new ConfigException(problem.get());
        }
    }

    private Optional<String> trustProblem() {
        StoreConfig store = config.trustStore();
        if (store == null
                || trust == null
                || config.clientAuth() == TlsConfig.ClientAuth.NONE
                || trust.getAcceptedIssuers().length > 0) {
            return Optional.empty();
        }
        return Optional.of(store + ": the file contains no trusted certificate, so every certificate is rejected; add "
                + "the CA with keytool -importcert (Java does not trust what openssl pkcs12 -nokeys stores), set "
                + KeyFiles.sibling(store, "password") + " if it has one, or use a PEM file");
    }

    private Optional<String> keyProblem() {
        if (config.supplier() != null) {
            return Optional.empty();
        }
        if (keys.isEmpty()) {
            return Optional.of(config.keyStore() + ": the file contains no private key with a certificate; check that "
                    + "it is not the trust store, or create it with openssl pkcs12 -export -inkey KEY -in CERTIFICATE "
                    + "(without -keypbe NONE)");
        }
        List<String> problems =
                keys.stream().flatMap(entry -> entry.problem().stream()).toList();
        return problems.size() < keys.size()
                ? Optional.empty()
                : Optional.of(config.keyStore() + ": " + problems.get(0));
    }

    /** Refuses to replace a key that works by one that does not. An emptied trust store may be intended. */
    void requireNoWorseThan(@Nullable TlsMaterial previous) throws ConfigException {
        if (previous == null) {
            return;
        }
        Optional<String> problem = keyProblem();
        if (problem.isPresent() && previous.keyProblem().isEmpty()) {
            throw new ConfigException(problem.get());
        }
    }

    void logIfProviderDiffers(@Nullable TlsMaterial previous) {
        if (previous != null && previous.provider.isBoringSsl() != provider.isBoringSsl()) {
            LOG.info("TLS with {} now uses {}", config.keyStore(), provider.name());
        }
    }

    void logFindings() {
        provider.warnings().forEach(LOG::warn);
        problems().forEach(problem -> LOG.error("TLS cannot work: {}", problem));
    }
}
