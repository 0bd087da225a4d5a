package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.ensemble.LogLines;

/** Lines that the first release ignored must not stop this one, nor make it expose more than the operator asked for. */
class FallbacksTest {
    private static final String SERVERS = "server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2";

    @TempDir
    Path directory;

    private ServerConfig read(String... lines) throws IOException, ConfigException {
        Files.writeString(directory.resolve("myid"), "1");
        String text = "dataDir=" + directory + "\nclientPort=2181\n" + SERVERS + "\n" + String.join("\n", lines);
        return ConfigReader.readFile(Files.writeString(directory.resolve("zoo.cfg"), text), new Properties());
    }

    private static void assertWarns(ServerConfig config, String... parts) {
        assertTrue(
                config.warnings().stream()
                        .anyMatch(line -> List.of(parts).stream().allMatch(line::contains)),
                List.of(parts) + " is not in " + config.warnings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin.idleTimeout=0",
                "largeRequestMaxBytes=0",
                "largeRequestThreshold=big",
                "connection_throttle_fill_time=0",
                "connection_throttle_drop_increase=2",
                "connection_throttle_global_session_weight=0",
                "request_throttle_max_requests=",
                "throttled_op_wait_time=1s",
                "electionPortBindRetry=-1",
                "portUnification=yes"
            })
    void invalidTuningGetsItsDefault(String line) throws Exception {
        ServerConfig config = read(line);
        Setting setting = KeySpelling.setting(line.substring(0, line.indexOf('=')));
        assertEquals(read().text(setting), config.text(setting));
        assertWarns(config, line, "The default is used");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin.serverPort=-1",
                "admin.forceHttps=true",
                "admin.forceHttps=true\nadmin.portUnification=true",
                "admin.forceHttps=true\nportUnification=true\nssl.quorum.keyStore.location=/missing.pem"
            })
    void theAdminPortStaysClosedIfItCannotBeOpenedAsAsked(String lines) throws Exception {
        ServerConfig config = read(lines);
        assertFalse(config.admin().enabled());
        assertWarns(config, "The admin server is not started");
    }

    @Test
    void anInvalidMetricsPortStaysClosed() throws Exception {
        ServerConfig config =
                read("metricsProvider.className=" + AdminConfig.PROMETHEUS, "metricsProvider.httpPort=-1");
        assertFalse(config.admin().metricsEnabled());
        assertWarns(config, "metricsProvider.httpPort=-1", "not opened");
    }

    @Test
    void optionalTlsWithoutKeysIsOffButRequiredTlsIsRefused() throws Exception {
        ServerConfig config = read("portUnification=true", "admin.portUnification=true");
        assertNull(config.peerTls());
        assertTrue(config.admin().enabled());
        assertNull(config.admin().tls());
        assertWarns(config, " portUnification=true needs", "only plain text");
        assertWarns(config, "admin.portUnification=true needs", "only plain text");
        assertThrows(ConfigException.class, () -> read("portUnification=true", "sslQuorum=true"));
    }

    @Test
    void aReloadWithoutUsableKeysKeepsThoseInUse() throws Exception {
        Path store = Files.writeString(directory.resolve("store.pem"), "");
        String trust = "ssl.quorum.trustStore.location=" + store;
        ServerConfig running = read("portUnification=true", trust, "ssl.quorum.keyStore.location=" + store);
        ConfigChange change =
                running.changeTo(read("portUnification=true", trust, "ssl.quorum.keyStore.location=/typo"));
        assertEquals(running.peerTls(), change.config().peerTls());
    }

    @Test
    void aForeignAuditClassMattersOnlyWhenAuditingIsOn() throws Exception {
        assertWarns(read("audit.impl.class=org.example.Log"), "audit.impl.class");
        assertThrows(ConfigException.class, () -> read("audit.impl.class=org.example.Log", "audit.enable=true"));
    }

    @Test
    void invalidKerberosRulesMatchNobody() throws Exception {
        ServerConfig config = read("security.auth_to_local=RULE:[oops DEFAULT");
        assertNull(config.sasl().rules().shortName(List.of("ann"), "OWN", "OWN"));
        assertWarns(config, "No Kerberos client can authenticate");
    }

    @Test
    void aKeyInTheWrongCaseIsIgnoredIfItsValueIsRefused() throws Exception {
        ServerConfig config = read("ticktime=2s", "secureclientport=2281", "maxclientcnxns=7");
        assertEquals(read().tickTimeMillis(), config.tickTimeMillis());
        assertEquals(7, config.maxClientCnxns());
        assertWarns(config, "tickTime=2s", "spelled ticktime");
        assertWarns(config, "secureClientPort=2281", "spelled secureclientport");
        assertThrows(ConfigException.class, () -> read("ticktime=2s", "fsyncPolicy=fast"));
    }

    @Test
    void serversStartDespiteFilesAndClassesThatCannotBeLoaded() throws Exception {
        String broken = Files.writeString(directory.resolve("broken.jks"), "no key store")
                .toString();
        try (LogLines log = new LogLines();
                EmbeddedEnsemble ensemble = new EmbeddedEnsemble(directory, "no-sync", 3).patient()) {
            ensemble.with("portUnification", "true")
                    .with("ssl.quorum.keyStore.location", broken)
                    .with("ssl.quorum.trustStore.location", broken)
                    .with("sasl.serverconfig", "Missing")
                    .with("authProvider.1", "org.example.Missing")
                    .with("authProvider.2", "")
                    .form();
            assertTrue(log.has("The peer port accepts only plain text"));
            assertTrue(log.has("sasl.serverconfig=Missing is ignored"));
            assertTrue(log.has("ACL entries of its scheme match nobody"));
        }
    }
}
