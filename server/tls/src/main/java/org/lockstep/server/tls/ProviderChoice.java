package org.lockstep.server.tls;

import io.netty.handler.ssl.OpenSsl;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;

/**
 * Which TLS implementation serves a configuration. BoringSSL is faster, but the JDK, which ZooKeeper uses, supports
 * more cipher suites and key types.
 *
 * @param name for the log
 * @param ciphers the configured suites that the implementation has; empty for its defaults
 */
@NullMarked
record ProviderChoice(boolean isBoringSsl, String name, List<String> ciphers, List<String> warnings) {
    private static final Set<String> BORINGSSL_ALGORITHMS = Set.of("RSA", "EC");
    private static final int BORINGSSL_CURVE_BITS_MAX = 384;

    static ProviderChoice of(TlsConfig config, List<KeyEntry> keys, List<X509Certificate> authorities)
            throws ConfigException {
        if (config.supplier() != null) {
            return new ProviderChoice(false, "the JDK", config.ciphers(), List.of());
        }
        if (!config.boringSsl() || !OpenSsl.isAvailable()) {
            return withCiphers(config, false, "the JDK");
        }
        Optional<String> lacking = Stream.concat(
                        lackingKeyTypes(keys, authorities),
                        config.ciphers().stream()
                                .filter(suite -> !OpenSsl.isCipherSuiteAvailable(suite) && jdkHas(suite)))
                .findFirst();
        // A list in OpenSSL's own names was written for BoringSSL.
        boolean needsBoringSsl = config.ciphers().stream().allMatch(OpenSsl::isCipherSuiteAvailable)
                && config.ciphers().stream().anyMatch(suite -> !suite.startsWith("TLS_"));
        return lacking.isPresent() && !needsBoringSsl
                ? withCiphers(config, false, "the JDK, because BoringSSL lacks " + lacking.get())
                : withCiphers(config, true, "BoringSSL");
    }

    /** The JDK in place of BoringSSL, for one client. */
    static ProviderChoice jdk(TlsConfig config) throws ConfigException {
        return withCiphers(config, false, "the JDK");
    }

    private static Stream<String> lackingKeyTypes(List<KeyEntry> keys, List<X509Certificate> authorities) {
        Stream<String> curves = keys.stream()
                .map(entry -> entry.chain().get(0).getPublicKey())
                .filter(key -> key instanceof ECPublicKey ec
                        && ec.getParams().getOrder().bitLength() > BORINGSSL_CURVE_BITS_MAX)
                .map(key -> "P-521");
        Stream<String> algorithms = Stream.concat(
                        keys.stream().flatMap(entry -> entry.chain().stream()), authorities.stream())
                .map(X509Certificate::getPublicKey)
                .map(PublicKey::getAlgorithm)
                .filter(algorithm -> !BORINGSSL_ALGORITHMS.contains(algorithm));
        return Stream.concat(curves, algorithms).map(type -> type + " keys");
    }

    private static ProviderChoice withCiphers(TlsConfig config, boolean boringSsl, String name) throws ConfigException {
        Predicate<String> has = boringSsl ? OpenSsl::isCipherSuiteAvailable : ProviderChoice::jdkHas;
        List<String> known = config.ciphers().stream().filter(has).toList();
        List<String> unknown = config.ciphers().stream().filter(has.negate()).toList();
        if (unknown.isEmpty()) {
            return new ProviderChoice(boringSsl, name, known, List.of());
        }
        String problem = config.keyStore().key().replace("keyStore.location", "ciphersuites")
                + ": unknown or disabled cipher suites: " + String.join(", ", unknown);
        if (known.isEmpty()) {
            throw new ConfigException(
                    problem + "; use JDK names such as TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, or remove the setting");
        }
        return new ProviderChoice(boringSsl, name, known, List.of(problem + "; the others are used"));
    }

    private static boolean jdkHas(String suite) {
        try {
            return List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites())
                    .contains(suite);
        } catch (NoSuchAlgorithmException e) {
            return true; // the default context is misconfigured; building ours will tell
        }
    }
}
