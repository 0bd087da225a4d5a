package org.lockstep.server.tls;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;

/**
 * What this JVM allows in TLS. The JDK enforces that by itself. BoringSSL knows nothing of it, and can be told only the
 * TLS versions and the cipher suites of TLS 1.2. So a restriction rules it out, unless it is known to hold.
 */
@NullMarked
final class JvmTlsPolicy {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";

    /** The JDK's providers that take part in TLS. One that is installed after all of them does not. */
    private static final Set<String> STANDARD_PROVIDERS = Set.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");

    /** Entries of {@value #DISABLED} for what BoringSSL lacks, or has only in suites and versions that we omit. */
    private static final Pattern OBEYED = Pattern.compile(
            "SSLv2\\w*|SSLv3|TLSv1|TLSv1\\.1|DTLSv[0-9.]+|RC4|DES|3DES_EDE_CBC|anon|NULL|MD5withRSA|TLS_RSA_\\*"
                    + "|DSA|ECDH|DiffieHellman|DH keySize < \\d+|EC keySize < 224",
            Pattern.CASE_INSENSITIVE);

    /** BoringSSL accepts SHA-1 in the signatures of TLS 1.2. TLS 1.3 has no such signatures. */
    private static final Pattern OBEYED_IN_TLS_1_3 =
            Pattern.compile("\\w+_sha1 usage HandshakeSignature", Pattern.CASE_INSENSITIVE);

    private static final String DISABLED_IN_CERTIFICATES = "jdk.certpath.disabledAlgorithms";

    /** The JDK's defaults. Unlike BoringSSL, it applies the list to its own key and the key exchange too. */
    private static final Pattern USUAL_IN_CERTIFICATES =
            Pattern.compile("MD2|MD5|SHA1 (jdkCA|usage SignedJAR).*|[RD]SA keySize < 1024|EC keySize < 224");

    private static final String LEGACY_MASTER_SECRET = "jdk.tls.allowLegacyMasterSecret";

    private static final List<String> RESTRICTING_PROPERTIES = List.of(
            "jdk.tls.namedGroups",
            "jdk.tls.server.SignatureSchemes",
            "jdk.tls.client.SignatureSchemes",
            "jdk.tls.server.cipherSuites",
            "jdk.tls.client.cipherSuites");

    private final SSLContext context;

    private JvmTlsPolicy(SSLContext context) {
        this.context = context;
    }

    static JvmTlsPolicy read() throws ConfigException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return new JvmTlsPolicy(context);
        } catch (GeneralSecurityException e) {
            throw new ConfigException(
                    "this JVM cannot provide TLS (" + HandshakeFailures.rootMessage(e)
                            + "); check the providers in its java.security file, and that their jars are on CLASSPATH",
                    e);
        }
    }

    /** Who does the JVM's TLS, for the log. */
    String implementation() {
        String name = context.getProvider().getName();
        return STANDARD_PROVIDERS.contains(name) ? "the JDK" : "the JDK's provider " + name;
    }

    /** Whether the JVM has this suite, and has not disabled it. */
    boolean allows(String suite) {
        return List.of(context.getSupportedSSLParameters().getCipherSuites()).contains(suite);
    }

    List<String> defaultSuites(boolean asClient) {
        return List.of(engine(asClient).getEnabledCipherSuites());
    }

    List<String> defaultProtocols(boolean asClient) {
        return List.of(engine(asClient).getEnabledProtocols());
    }

    private SSLEngine engine(boolean asClient) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(asClient);
        return engine;
    }

    /** The first rule that BoringSSL would break with these TLS versions, as a clause for the log. */
    Optional<String> brokenByBoringSsl(List<String> protocols) {
        return otherProvider()
                .or(() -> disabled(protocols.contains("TLSv1.2")))
                .or(() -> entriesOf(DISABLED_IN_CERTIFICATES)
                        .filter(USUAL_IN_CERTIFICATES.asMatchPredicate().negate())
                        .findFirst()
                        .map(entry -> "BoringSSL cannot enforce \"" + entry + "\" in " + DISABLED_IN_CERTIFICATES))
                .or(() -> Optional.of("BoringSSL cannot enforce " + LEGACY_MASTER_SECRET + "=false for TLS 1.2")
                        .filter(reason -> protocols.contains("TLSv1.2")
                                && "false".equalsIgnoreCase(System.getProperty(LEGACY_MASTER_SECRET))))
                .or(() -> RESTRICTING_PROPERTIES.stream()
                        .filter(name -> !System.getProperty(name, "").isBlank())
                        .findFirst()
                        .map(name -> "BoringSSL cannot enforce " + name));
    }

    private static Optional<String> otherProvider() {
        if (!securityProperty("jdk.security.provider.preferred").isBlank()) {
            return Optional.of("BoringSSL would bypass jdk.security.provider.preferred");
        }
        return Stream.of(Security.getProviders())
                .limit(STANDARD_PROVIDERS.size())
                .map(Provider::getName)
                .filter(name -> !STANDARD_PROVIDERS.contains(name))
                .findFirst()
                .map(name -> "BoringSSL would bypass the security provider " + name);
    }

    private static Optional<String> disabled(boolean tls12) {
        List<String> entries = entriesOf(DISABLED)
                .filter(entry -> !OBEYED.matcher(entry).matches())
                .toList();
        return entries.stream()
                .filter(OBEYED_IN_TLS_1_3.asMatchPredicate().negate())
                .findFirst()
                .map(JvmTlsPolicy::cannotEnforce)
                .or(() -> entries.stream()
                        .filter(entry -> tls12)
                        .findFirst()
                        .map(entry -> cannotEnforce(entry) + " for TLS 1.2"));
    }

    private static Stream<String> entriesOf(String property) {
        return Arrays.stream(securityProperty(property).split(","))
                .map(entry -> entry.strip().replaceAll("\\s+", " "))
                .filter(entry -> !entry.isEmpty());
    }

    private static String cannotEnforce(String entry) {
        return "BoringSSL cannot enforce \"" + entry + "\" in " + DISABLED;
    }

    private static String securityProperty(String name) {
        return Objects.requireNonNullElse(Security.getProperty(name), "");
    }
}
