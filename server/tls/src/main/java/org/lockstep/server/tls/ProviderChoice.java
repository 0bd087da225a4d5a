package org.lockstep.server.tls;

import io.netty.handler.ssl.OpenSsl;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;

/**
 * Which TLS implementation serves a configuration, and with which versions and cipher suites. BoringSSL is faster, but
 * the JDK, which ZooKeeper uses, supports more suites and key types, and obeys the {@link JvmTlsPolicy}.
 */
@NullMarked
final class ProviderChoice {
    private static final Set<String> BORINGSSL_ALGORITHMS = Set.of("RSA", "EC");
    private static final int BORINGSSL_CURVE_BITS_MAX = 384;
    private static final String TLS_1_3 = "TLSv1.3";

    private final TlsConfig config;
    private final JvmTlsPolicy jvm;
    private final boolean boringSsl;
    private final String reason;
    private final List<String> warnings = new ArrayList<>();

    private ProviderChoice(TlsConfig config, JvmTlsPolicy jvm, boolean boringSsl, String reason) {
        this.config = config;
        this.jvm = jvm;
        this.boringSsl = boringSsl;
        this.reason = reason;
    }

    static ProviderChoice of(TlsConfig config, List<KeyEntry> keys, List<X509Certificate> authorities)
            throws ConfigException {
        JvmTlsPolicy jvm = JvmTlsPolicy.read();
        if (config.supplier() != null) {
            return new ProviderChoice(config, jvm, false, "context.supplier.class is set");
        }
        Optional<String> needsJdk = needsJdk(config, jvm, keys, authorities);
        if (needsJdk.isPresent()) {
            return new ProviderChoice(config, jvm, false, needsJdk.get()).checked();
        }
        ProviderChoice boringSsl = new ProviderChoice(config, jvm, true, "it can enforce the JVM's TLS policy");
        Optional<String> broken = boringSsl.brokenRule();
        if (config.provider() == TlsConfig.Provider.OPENSSL) {
            String setting = key(config, "sslProvider") + "=OPENSSL";
            ProviderChoice forced = new ProviderChoice(config, jvm, true, setting + " is set");
            broken.ifPresent(rule -> forced.warnings.add(setting + " makes TLS weaker than the JVM or the configuration"
                    + " allows: " + rule + ". Remove that setting to use the JDK's TLS"));
            return forced.checked();
        }
        return (broken.isPresent() ? new ProviderChoice(config, jvm, false, broken.get()) : boringSsl).checked();
    }

    /** The JDK in place of BoringSSL, for one client. */
    static ProviderChoice jdk(TlsConfig config) throws ConfigException {
        return new ProviderChoice(config, JvmTlsPolicy.read(), false, "BoringSSL lacks a client's key").checked();
    }

    private static Optional<String> needsJdk(
            TlsConfig config, JvmTlsPolicy jvm, List<KeyEntry> keys, List<X509Certificate> authorities) {
        if (config.provider() == TlsConfig.Provider.JDK) {
            return Optional.of(key(config, "sslProvider") + "=JDK is set");
        }
        if (config.provider() == TlsConfig.Provider.JDK_FOR_FIPS) {
            return Optional.of("fips-mode=true is set");
        }
        if (!OpenSsl.isAvailable()) {
            return Optional.of("BoringSSL could not be loaded");
        }
        return Stream.concat(
                        lackingKeyTypes(keys, authorities),
                        listed(config).filter(suite -> !OpenSsl.isCipherSuiteAvailable(suite) && jvm.allows(suite)))
                .findFirst()
                .map(lacking -> "BoringSSL lacks " + lacking);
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

    /** What BoringSSL would accept although the JDK would not. */
    private Optional<String> brokenRule() {
        List<String> protocols = protocols(false);
        List<String> suites = suites(false);
        return jvm.brokenByBoringSsl(protocols)
                .or(() -> Stream.concat(
                                protocols.contains(TLS_1_3) && !suites.isEmpty()
                                        ? CipherSuites.OF_TLS_1_3.stream().filter(suite -> !suites.contains(suite))
                                        : Stream.empty(),
                                suites.stream().filter(suite -> !jvm.allows(suite)))
                        .findFirst()
                        .map(suite -> "BoringSSL would accept " + suite));
    }

    /** Reports the listed suites that cannot be used. */
    private ProviderChoice checked() throws ConfigException {
        List<String> unknown = config.ciphers().stream()
                .filter(suite -> !isUsable(CipherSuites.jdkName(suite)))
                .toList();
        if (unknown.isEmpty()) {
            return this;
        }
        String problem =
                key(config, "ciphersuites") + ": unknown or disabled cipher suites: " + String.join(", ", unknown);
        if (unknown.size() == config.ciphers().size()) {
            throw new ConfigException(
                    problem + "; use JDK names such as TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, or remove the setting");
        }
        warnings.add(problem + "; the others are used");
        return this;
    }

    private boolean isUsable(String suite) {
        if (!boringSsl) {
            return jvm.allows(suite);
        }
        return OpenSsl.isCipherSuiteAvailable(suite)
                && (config.provider() == TlsConfig.Provider.OPENSSL || jvm.allows(suite));
    }

    boolean isBoringSsl() {
        return boringSsl;
    }

    /** The implementation and the reason for it, for the log. */
    String name() {
        return (boringSsl ? "BoringSSL" : jvm.implementation()) + ", because " + reason;
    }

    List<String> warnings() {
        return warnings;
    }

    /** The listed suites, or else those of our defaults that the JVM enables too. */
    List<String> suites(boolean asClient) {
        if (!config.ciphers().isEmpty()) {
            return listed(config).filter(this::isUsable).toList();
        }
        List<String> ofJvm = jvm.defaultSuites(asClient);
        List<String> ours =
                CipherSuites.defaults(config).stream().filter(ofJvm::contains).toList();
        return !ours.isEmpty() ? ours : boringSsl ? CipherSuites.defaults(config) : ofJvm;
    }

    /** The configured versions that have a suite and that the JVM enables. */
    List<String> protocols(boolean asClient) {
        List<String> suites = suites(asClient);
        List<String> protocols = narrowed(
                config.protocols(),
                version -> suites.stream().anyMatch(suite -> CipherSuites.isOfTls13(suite) == version.equals(TLS_1_3)));
        protocols = narrowed(protocols, jvm.defaultProtocols(asClient)::contains);
        // ZooKeeper's client port takes its versions from jdk.tls.client.protocols, so that may be what forbids TLS
        // 1.2.
        List<String> ofClients = jvm.defaultProtocols(true);
        return narrowed(protocols, version -> version.equals(TLS_1_3) || ofClients.contains(version));
    }

    /** Keeps all if none is wanted. A version that the JVM has disabled then fails in the handshake. */
    private static List<String> narrowed(List<String> versions, Predicate<String> wanted) {
        List<String> left = versions.stream().filter(wanted).toList();
        return left.isEmpty() ? versions : left;
    }

    private static Stream<String> listed(TlsConfig config) {
        return config.ciphers().stream().map(CipherSuites::jdkName);
    }

    private static String key(TlsConfig config, String name) {
        return config.keyStore().key().replace("keyStore.location", name);
    }
}
