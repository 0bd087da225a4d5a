package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class IgnoredKeysTest {
    @TempDir
    Path directory;

    private ServerConfig read(Properties more, Properties flags) throws IOException, ConfigException {
        Files.writeString(directory.resolve("myid"), "1");
        Properties file = new Properties();
        file.load(new StringReader("""
                clientPort=2181
                server.1=127.0.0.1:2888:3888
                server.2=127.0.0.2:2888:3888
                server.3=127.0.0.3:2888:3888
                sslQuorum=true
                quorum.auth.enableSasl=true
                """));
        file.setProperty("dataDir", directory.toString());
        String store = Files.writeString(directory.resolve("store.pem"), "-").toString();
        file.setProperty("ssl.quorum.keyStore.location", store);
        file.setProperty("ssl.quorum.trustStore.location", store);
        file.putAll(more);
        return ConfigReader.read("zoo.cfg", file, flags);
    }

    private static Properties of(String key, String value) {
        Properties properties = new Properties();
        properties.setProperty(key, value);
        return properties;
    }

    @ParameterizedTest
    @CsvSource({
        "letAnySaslUserDoX, anyone, not every SASL user",
        "admin.rateLimiterIntervalInMS, 1000, does not limit",
        "leaderServes, no, every server accepts clients",
        "ssl.quorum.allowReverseDnsLookup, true, servers do not connect unless",
        "ssl.quorum.clientHostnameVerification, false, a connecting server is refused",
        "kinit, /usr/bin/kinit, a ticket cache is not renewed",
        "observerMasterPort, 2191, that port stays closed",
        "oraclePath, /oracle, cannot serve alone",
        "quorum.auth.serverRequiresSasl, true, unknown",
        "ssl.trustStore.path, /ca.pem, unknown",
        "kerberos.removeRealm, true, unknown",
        "security.auth-to-local, DEFAULT, unknown"
    })
    void aKeyThatMattersCausesAWarningInTheFileAndAsAFlag(String key, String value, String consequence)
            throws Exception {
        for (ServerConfig config : List.of(
                read(of(key, value), new Properties()), read(new Properties(), of("zookeeper." + key, value)))) {
            String warnings = String.join("\n", config.warnings());
            assertTrue(warnings.contains(key) && warnings.contains(consequence), warnings);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "IPAuthenticationProvider.usexforwardedfor, true",
        "serverCnxnFactory, com.example.Firewall",
        "emulate353TTLNodes, true"
    })
    void aGuardThatCannotBeObeyedStopsTheStart(String key, String value) {
        for (Executable start : List.<Executable>of(
                () -> read(of(key, value), new Properties()),
                () -> read(new Properties(), of("zookeeper." + key, value)))) {
            String refusal = assertThrows(ConfigException.class, start).getMessage();
            assertTrue(refusal.contains(key + "=" + value + " is not supported: "), refusal);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "leaderServes, yes",
        "emulate353TTLNodes, false",
        "IPAuthenticationProvider.usexforwardedfor, false",
        "ssl.quorum.allowReverseDnsLookup, false",
        "ssl.quorum.clientHostnameVerification, true",
        "serverCnxnFactory, org.apache.zookeeper.server.NettyServerCnxnFactory",
        "ssl.handshakeDetectionTimeoutMillis, 5000",
        "sasl.client, false",
        "ssl.client.keyStore.location, /etc/client.pem",
        "secureClientPortAddress, 127.0.0.1",
        "ssl.ciphersuites, TLS_AES_256_GCM_SHA384"
    })
    void aHarmlessValueIsOnlyNoted(String key, String value) throws Exception {
        ServerConfig config = read(of(key, value), new Properties());
        assertEquals(List.of(), config.warnings());
        assertTrue(config.notices().get(0).contains(key), config.notices().toString());
    }
}
