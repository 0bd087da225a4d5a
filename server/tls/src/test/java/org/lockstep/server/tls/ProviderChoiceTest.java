package org.lockstep.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;

@NullMarked
class ProviderChoiceTest {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";
    private static final String USUAL = "SSLv3, TLSv1, TLSv1.1, RC4,  DH keySize < 1024, EC keySize < 224, TLS_RSA_*";
    private static final List<String> BOTH = List.of("TLSv1.3", "TLSv1.2");

    private final String disabledBefore = Security.getProperty(DISABLED);

    @BeforeEach
    void useTheUsualPolicy() throws ConfigException {
        JvmTlsPolicy.read().defaultSuites(false); // the JDK reads the property once, and must get the real one
        Security.setProperty(DISABLED, USUAL);
    }

    @AfterEach
    void restore() {
        Security.setProperty(DISABLED, disabledBefore);
        System.clearProperty("jdk.tls.namedGroups");
        System.clearProperty("jdk.tls.allowLegacyMasterSecret");
        Security.removeProvider("Token");
    }

    private static ProviderChoice choose(TlsConfig.Provider provider, List<String> protocols, String... suites)
            throws ConfigException {
        StoreConfig store = new StoreConfig("ssl.keyStore.location", Path.of("unused.pem"), "PEM", "", null);
        TlsConfig config = new TlsConfig(
                store,
                store,
                TlsConfig.ClientAuth.NEED,
                protocols,
                List.of(suites),
                provider,
                false,
                false,
                false,
                false,
                null);
        return ProviderChoice.of(config, List.of(), List.of());
    }

    private static ProviderChoice automatic(String... suites) throws ConfigException {
        return choose(TlsConfig.Provider.AUTO, BOTH, suites);
    }

    private static void assertJdk(String reason, ProviderChoice choice) {
        assertFalse(choice.isBoringSsl());
        assertTrue(choice.name().contains(reason), choice.name());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"TLSv1.2", "AES_128_GCM", "RSA keySize < 3072", "EC keySize < 384", "x25519", "include more"})
    void anyFurtherRestrictionRulesOutBoringSslUnlessItIsAskedFor(String entry) throws ConfigException {
        assertTrue(automatic().isBoringSsl());
        assertEquals(List.of(), choose(TlsConfig.Provider.OPENSSL, BOTH).warnings());

        Security.setProperty(DISABLED, USUAL + ", " + entry);
        assertJdk(entry, automatic());
        ProviderChoice forced = choose(TlsConfig.Provider.OPENSSL, BOTH);
        assertTrue(forced.isBoringSsl());
        String warning = forced.warnings().get(0);
        assertTrue(warning.startsWith("ssl.sslProvider=OPENSSL makes TLS weaker") && warning.contains(entry), warning);
    }

    @Test
    void aBanOnSha1SignaturesMattersOnlyWithTls12() throws ConfigException {
        Security.setProperty(DISABLED, USUAL + ", rsa_pkcs1_sha1 usage HandshakeSignature");
        assertJdk("for TLS 1.2", automatic());
        assertTrue(choose(TlsConfig.Provider.AUTO, List.of("TLSv1.3")).isBoringSsl());
    }

    @Test
    void aRestrictingSystemPropertyRulesOutBoringSsl() throws ConfigException {
        System.setProperty("jdk.tls.namedGroups", "secp384r1");
        assertJdk("jdk.tls.namedGroups", automatic());
    }

    @Test
    void aFurtherConstraintOnCertificatesRulesOutBoringSsl() throws ConfigException {
        String property = "jdk.certpath.disabledAlgorithms";
        String before = Security.getProperty(property);
        Security.setProperty(property, before + ", RSA keySize < 2048");
        try {
            assertJdk("\"RSA keySize < 2048\" in " + property, automatic());
        } finally {
            Security.setProperty(property, before);
        }
    }

    @Test
    void aBanOnTheLegacyMasterSecretMattersOnlyWithTls12() throws ConfigException {
        System.setProperty("jdk.tls.allowLegacyMasterSecret", "false");
        assertJdk("allowLegacyMasterSecret", automatic());
        assertTrue(choose(TlsConfig.Provider.AUTO, List.of("TLSv1.3")).isBoringSsl());
    }

    @Test
    void aProviderMattersIfItComesBeforeTheJdks() throws ConfigException {
        Provider token = new Provider("Token", "1", "has no algorithms") {};
        Security.addProvider(token);
        assertTrue(automatic().isBoringSsl());
        Security.removeProvider("Token");
        Security.insertProviderAt(token, 1);
        assertJdk("the security provider Token", automatic());
    }

    @Test
    void aListOfSuitesAlsoLimitsTls13() throws ConfigException {
        assertJdk("BoringSSL would accept TLS_AES_128_GCM_SHA256", automatic("TLS_AES_256_GCM_SHA384"));

        ProviderChoice onlyTls12 = automatic("ECDHE-RSA-AES256-GCM-SHA384", "ECDHE-RSA-CHACHA20-POLY1305");
        assertTrue(onlyTls12.isBoringSsl());
        assertEquals(List.of("TLSv1.2"), onlyTls12.protocols(false));
        assertEquals(
                List.of("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"),
                onlyTls12.suites(false));
    }
}
