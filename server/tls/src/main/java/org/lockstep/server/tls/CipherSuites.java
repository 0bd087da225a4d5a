package org.lockstep.server.tls;

import io.netty.handler.ssl.CipherSuiteConverter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.TlsConfig;

/** The names of cipher suites, and those that a port uses if its configuration lists none. */
@NullMarked
final class CipherSuites {
    /** BoringSSL always enables all three. */
    static final List<String> OF_TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<String> MODERN = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    /** ZooKeeper accepts these from clients and peers, but not over HTTPS. */
    private static final List<String> LEGACY = List.of(
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_256_CBC_SHA");

    private CipherSuites() {}

    static List<String> defaults(TlsConfig config) {
        return List.of(OF_TLS_1_3, MODERN, config.https() ? List.<String>of() : LEGACY).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Translates one of OpenSSL's names, and leaves any other as it is. */
    static String jdkName(String suite) {
        return suite.contains("-")
                ? Objects.requireNonNullElse(CipherSuiteConverter.toJava(suite, "TLS"), suite)
                : suite;
    }

    static boolean isOfTls13(String suite) {
        return !suite.contains("_WITH_");
    }
}
