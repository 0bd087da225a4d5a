package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.wire.MemoryShare;

class ServerConfigTest {
    private final Properties system = new Properties();

    private static Properties properties(String... lines) {
        Properties properties = new Properties();
        properties.setProperty("dataDir", "/var/lib/x");
        properties.setProperty("clientPort", "2181");
        for (String line : lines) {
            int at = line.indexOf('=');
            if (at < 0) {
                properties.remove(line);
            } else {
                properties.setProperty(line.substring(0, at), line.substring(at + 1));
            }
        }
        return properties;
    }

    private ServerConfig read(String... lines) throws ConfigException {
        return ConfigReader.read("zoo.cfg", properties(lines), system);
    }

    private String error(String... lines) {
        String message = assertThrows(ConfigException.class, () -> read(lines)).getMessage();
        assertFalse(message.contains("\n"), message);
        return message;
    }

    @Test
    void defaultsAreZooKeepers() throws ConfigException {
        ServerConfig config = read();
        assertEquals(Path.of("/var/lib/x"), config.dataDir());
        assertEquals(Path.of("/var/lib/x"), config.dataLogDir());
        assertTrue(config.dataDirAutocreate());
        assertEquals(2181, config.bindAddress().getPort());
        assertTrue(config.bindAddress().getAddress().isAnyLocalAddress());
        assertEquals(3000, config.tickTimeMillis());
        assertEquals(6000, config.minSessionTimeoutMillis());
        assertEquals(60_000, config.maxSessionTimeoutMillis());
        assertEquals(60, config.maxClientCnxns());
        assertEquals(3, config.peerPortAttempts());
        assertEquals(0, config.maxCnxns());
        assertEquals(-1, config.listenBacklog());
        assertEquals(10_000, config.handshakeTimeoutMillis());
        assertFalse(config.clientTcpKeepAlive());
        assertEquals(1000, config.globalOutstandingLimit());
        assertEquals(0xfffff, config.juteMaxBufferBytes());
        assertEquals(FsyncPolicy.DURABLE, config.fsyncPolicy());
        assertFalse(config.localReads());
        assertFalse(config.skipAcl());
        assertFalse(config.enforceQuota());
        assertFalse(config.extendedTypesEnabled());
        assertTrue(config.digestAuthEnabled());
        assertEquals("SHA1", config.digestAlgorithm());
        assertNull(config.superDigest());
        assertEquals(60_000, config.containerCheckIntervalMillis());
        assertEquals(10_000, config.containerMaxPerMinute());
        assertEquals(0, config.containerMaxNeverUsedIntervalMillis());
        assertEquals(1, config.serverId());
        assertTrue(config.standaloneEnabled());
        assertFalse(config.reconfigEnabled());
        assertTrue(config.notices().isEmpty());
        assertTrue(config.warnings().isEmpty());
    }

    @Test
    void limitsThatOvercommitTheHeapApplyWithAWarning() throws Exception {
        long most = Runtime.getRuntime().maxMemory() / 5 * 3;
        Properties settings = new Properties();
        settings.setProperty("dataDir", "data");
        settings.setProperty("clientPort", "2181");
        settings.setProperty("watchBytes", Long.toString(most));
        ServerConfig config = ServerConfig.of(settings);
        assertEquals(most, config.watchBytes());
        assertTrue(config.warnings().toString().contains("clients can exhaust it"), config.warnings().toString());
    }

    @Test
    void theJournalIsCutDownToWhatTheHeapCanHold() throws Exception {
        long share = MemoryShare.CHANGES.ofHeap();
        ServerConfig config = read("eventJournalBytes=1g");
        assertEquals(share, config.sharedSettings().journalBytes());
        assertTrue(config.warnings().toString().contains("eventJournalBytes"), config.warnings().toString());
    }

    @Test
    void readsWhatTheFileSays() throws ConfigException {
        ServerConfig config = read("dataLogDir=/log", "clientPortAddress=127.0.0.1", "tickTime=2000", "minSessionTimeout=500",
            "maxSessionTimeout=9000", "maxClientCnxns=0", "maxCnxns=7", "clientPortListenBacklog=5", "globalOutstandingLimit=9",
            "skipACL=yes", "enforceQuota=true", "extendedTypesEnabled=TRUE", "jute.maxbuffer=0x3fffff",
            "fsync.warningthresholdms=5",
            "DigestAuthenticationProvider.superDigest=super:abc", "DigestAuthenticationProvider.digestAlg=SHA-256",
            "DigestAuthenticationProvider.enabled=false", "znode.container.maxNeverUsedIntervalMs=17", "datadir.autocreate=false",
            "maxUnsyncedMillis=20", "maxUnsyncedBytes=8m", "checkpointMillis=50", "checkpointBytes=1g", "logKeptBytes=2g", "cacheBytes=512K",
            "reads=local", "loneClientSpinMicros=0", "maxIdentities=5", "maxAclEntries=6", "watchBytes=7m", "ephemeralBytes=8m",
            "leaveOutRequests=1.2.0.3, 4.5.6.7",
            "reconfigEnabled=true", "clientTcpKeepAlive=true", "nio.sessionlessCnxnTimeout=300");
        assertEquals(Path.of("/log"), config.dataLogDir());
        assertEquals("127.0.0.1", config.bindAddress().getAddress().getHostAddress());
        assertEquals(2000, config.tickTimeMillis());
        assertEquals(500, config.minSessionTimeoutMillis());
        assertEquals(9000, config.maxSessionTimeoutMillis());
        assertEquals(0, config.maxClientCnxns());
        assertEquals(7, config.maxCnxns());
        assertEquals(5, config.listenBacklog());
        assertEquals(9, config.globalOutstandingLimit());
        assertTrue(config.skipAcl() && config.enforceQuota() && config.extendedTypesEnabled() && config.reconfigEnabled());
        assertTrue(config.clientTcpKeepAlive());
        assertEquals(0x3fffff, config.juteMaxBufferBytes());
        assertEquals(5, config.fsyncWarningMillis());
        assertEquals("super:abc", config.superDigest());
        assertEquals("SHA-256", config.digestAlgorithm());
        assertFalse(config.digestAuthEnabled());
        assertEquals(17, config.containerMaxNeverUsedIntervalMillis());
        assertFalse(config.dataDirAutocreate());
        assertEquals(20, config.maxUnsyncedMillis());
        assertEquals(8L << 20, config.maxUnsyncedBytes());
        assertEquals(50, config.checkpointMillis());
        assertEquals(1L << 30, config.checkpointBytes());
        assertEquals(2L << 30, config.logKeptBytes());
        assertEquals(512L << 10, config.cacheBytes());
        assertEquals(0, config.loneClientSpinMicros());
        assertTrue(config.localReads());
        assertEquals(5, config.maxIdentities());
        assertEquals(List.of("1.2.0.3", "4.5.6.7"), config.leaveOutRequests());
        assertEquals(6, config.maxAclEntries());
        assertEquals(7 << 20, config.watchBytes());
        assertEquals(8 << 20, config.ephemeralBytes());
        assertEquals(300, config.handshakeTimeoutMillis());
        assertTrue(config.warnings().toString().contains("skipACL=yes"), config.warnings().toString());
    }

    @Test
    void commandLinePropertiesStandBehindTheFile() throws ConfigException {
        system.setProperty("zookeeper.maxCnxns", "11");
        system.setProperty("zookeeper.fsyncPolicy", "no-sync");
        system.setProperty("jute.maxbuffer", "4096");
        system.setProperty("znode.container.checkIntervalMs", "77");
        ServerConfig config = read("fsyncPolicy=write-barrier");
        assertEquals(11, config.maxCnxns());
        assertEquals(FsyncPolicy.WRITE_BARRIER, config.fsyncPolicy());
        assertEquals(4096, config.juteMaxBufferBytes());
        assertEquals(77, config.containerCheckIntervalMillis());
        assertEquals(8192, read("jute.maxbuffer=8192").juteMaxBufferBytes());
    }

    @ParameterizedTest
    @CsvSource({"forceSync=no,NO_SYNC", "forceSync=yes,DURABLE", "fsyncPolicy=durable,DURABLE", "fsyncPolicy=no-sync,NO_SYNC",
        "fsyncPolicy=write-barrier,WRITE_BARRIER"})
    void fsyncPolicyOfOneKey(String line, FsyncPolicy expected) throws ConfigException {
        assertEquals(expected, read(line).fsyncPolicy());
    }

    @Test
    void fsyncPolicyAndForceSyncMayAgreeButNotDiffer() throws ConfigException {
        assertEquals(FsyncPolicy.WRITE_BARRIER, read("forceSync=no", "fsyncPolicy=write-barrier").fsyncPolicy());
        assertEquals(FsyncPolicy.DURABLE, read("forceSync=yes", "fsyncPolicy=durable").fsyncPolicy());
        for (String[] lines : new String[][] {{"forceSync=no", "fsyncPolicy=durable"},
            {"forceSync=yes", "fsyncPolicy=no-sync"}}) {
            String message = error(lines);
            assertTrue(message.contains(lines[0]) && message.contains(lines[1]), message);
        }
        system.setProperty("zookeeper.forceSync", "no");
        assertTrue(error("fsyncPolicy=durable").contains("the command line (-D)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"clientPort=70000", "clientPort=abc", "tickTime=0", "tickTime=2s",
        "reconfigEnabled=yes", "fsyncPolicy=fast", "minSessionTimeout=99999",
        "maxUnsyncedBytes=1t", "checkpointMillis=0", "cacheBytes=-1", "standaloneEnabled=false",
        "DigestAuthenticationProvider.digestAlg=ROT13", "server.1=host", "server.x=h:1:2", "server.1=h:1:2:observer",
        "server.-1=h:1:2", "server.9223372036854775808=h:1:2", "secureClientPort=2281", "client.portUnification=true",
        "enforce.auth.enabled=true", "maxUnsyncedBytes=k",
        "loneClientSpinMicros=10001", "reads=fast", "maxIdentities=0", "maxAclEntries=0", "watchBytes=1000",
        "sessionSecretFile=/nowhere/secret", "sessionSecretUse=always", "sessionSecretUse=required", "leaveOutRequests=1.2.3"})
    void namesFileKeyAndValueOfWhatIsWrong(String line) {
        String message = error(line);
        String key = line.substring(0, line.indexOf('='));
        assertTrue(message.startsWith("zoo.cfg: "), message);
        assertTrue(message.contains(key) && message.contains(line.substring(key.length() + 1)), message);
        assertTrue(message.contains("; "), "no remedy: " + message);
    }

    @Test
    void onceRefusedNamesEverythingThatIsWrong() {
        system.setProperty("zookeeper.maxIdentities", "0");
        List<String> lines = assertThrows(ConfigException.class, () -> read("secureClientPort=2281", "audit.impl.class=org.example.Log",
            "audit.enable=true", "tickTime=2s", "fsyncPolicy=fast",
            "server.1=a:1:2:boss", "server.2=b:1:2", "server.3=c:1:2", "dataDir", "transport=udp", "sslQuorum=true"))
            .getMessage().lines().toList();
        for (String key : List.of("secureClientPort", "audit.impl.class", "maxIdentities", "tickTime",
            "fsyncPolicy", "server.1", "dataDir", "transport", "sslQuorum")) {
            assertEquals(1, lines.stream().filter(line -> line.matches(".*: " + key + "[= ].*")).count(), key + " in " + lines);
        }
        assertEquals(9, lines.size(), "named besides what is wrong: " + lines);
    }

    /** ZooKeeper compares most switches with one word, and takes every other one for the opposite. */
    @Test
    void wordsCountAsInZooKeeper() throws ConfigException {
        ServerConfig config = read("skipACL=true", "forceSync=false", "enforceQuota=yes", "maxClientCnxns=-1", "maxCnxns=-1");
        assertFalse(config.skipAcl());
        assertEquals(FsyncPolicy.DURABLE, config.fsyncPolicy());
        assertFalse(config.enforceQuota());
        assertEquals(0, config.maxClientCnxns());
        assertEquals(0, config.maxCnxns());
        assertEquals(List.of("forceSync=false is treated as yes, as in ZooKeeper; write forceSync=yes or forceSync=no",
            "skipACL=true is treated as no, as in ZooKeeper; write skipACL=yes or skipACL=no",
            "enforceQuota=yes is treated as false, as in ZooKeeper; write enforceQuota=true or enforceQuota=false"),
            config.warnings());
    }

    @Test
    void schemesThatAreBuiltInMayBeNamed() throws ConfigException {
        system.setProperty("zookeeper.authProvider.2", "org.apache.zookeeper.server.auth.IPAuthenticationProvider");
        assertEquals(List.of(),
            read("authProvider.1=org.apache.zookeeper.server.auth.DigestAuthenticationProvider").warnings());
    }

    @Test
    void providersOfAUsersOwnAreKnownByTheirKeys() throws ConfigException {
        system.setProperty("zookeeper.authProvider.b", "org.example.Second");
        system.setProperty("lockstep.home", "/opt/lockstep");
        ServerConfig config = read("authProvider.1=org.example.First",
            "authProvider.2=org.apache.zookeeper.server.auth.DigestAuthenticationProvider");
        assertEquals(Map.of("authProvider.1", "org.example.First", "authProvider.b", "org.example.Second"),
            config.authProviders());
        assertEquals(List.of(Path.of("/opt/lockstep/lib-ext")), config.authProviderPath());
        assertEquals(List.of(Path.of("/opt/lockstep/jars"), Path.of("/srv/x.jar")),
            read("authProviderPath=jars:/srv/x.jar").authProviderPath());
        assertEquals(List.of(), config.warnings());
    }

    @Test
    void flagsOfTheCommandLineAreNotPassedOverInSilence() throws ConfigException {
        system.setProperty("zookeeper.log.dir", "/var/log");
        system.setProperty("zookeeper.client.secure", "true");
        assertEquals(List.of(), read().warnings());
        system.setProperty("zookeeper.serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory");
        system.setProperty("zookeeper.ssl.keyStore.location", "/k");
        system.setProperty("zookeeper.maxClientConnections", "5");
        ServerConfig config = read("ssl.trustStore.location=/t");
        assertTrue(config.notices().get(0).contains("-Dzookeeper.serverCnxnFactory"), config.notices().toString());
        assertTrue(config.notices().get(0).contains("-Dzookeeper.ssl.keyStore.location, ssl.trustStore.location"),
            config.notices().toString());
        assertEquals(List.of("unknown system properties are ignored: -Dzookeeper.maxClientConnections"), config.warnings());
    }

    @Test
    void tls(@TempDir Path dir) throws Exception {
        Path key = write(dir.resolve("key.pem"), "-");
        assertTrue(error("secureClientPort=2281").contains("add ssl.keyStore.location="));
        String trust = "ssl.trustStore.location=" + key;
        assertTrue(error("secureClientPort=2281", "ssl.keyStore.location=/none.pem", trust).contains("cannot be read"));
        Path unnamed = write(dir.resolve("key"), "");
        assertTrue(error("secureClientPort=2281", "ssl.keyStore.location=" + unnamed, trust).contains("no known file extension"));
        assertTrue(error("client.portUnification=true", "ssl.keyStore.location=" + key, trust, "ssl.clientAuth=maybe")
            .contains("need, want, none"));
        assertNull(read().tls());

        ServerConfig config = read("secureClientPort=2281", "ssl.keyStore.location=" + key, "ssl.clientAuth=WANT", "clientPort=0",
            "ssl.trustStore.location=" + key, "ssl.trustStore.type=jks", "ssl.protocol=TLSv1.2", "ssl.keyStore.password=hidden");
        assertEquals(2281, config.secureClientPort());
        assertEquals(ServerConfig.NO_PORT, config.clientPort(), "a port for plain text that nobody has asked for");
        TlsConfig tls = config.tls();
        assertEquals("PEM", tls.keyStore().type());
        assertEquals("JKS", tls.trustStore().type());
        assertEquals(TlsConfig.ClientAuth.WANT, tls.clientAuth());
        assertEquals(List.of("TLSv1.2"), tls.protocols());
        assertFalse(tls.toString().contains("hidden"), tls.toString());

        ServerConfig ofLine = read("clientPort", "server.1=localhost:1:2;;127.0.0.1:2281", "ssl.keyStore.location=" + key, trust);
        assertEquals("/127.0.0.1:2281", ofLine.secureBindAddress().toString());
        assertNull(ofLine.bindAddress());
    }

    @Test
    void theJdksAuthoritiesNeverVouchForClients(@TempDir Path dir) throws Exception {
        Path file = write(dir.resolve("key.pem"), "-");
        String key = "ssl.keyStore.location=" + file;
        for (String port : List.of("secureClientPort=2281", "client.portUnification=true")) {
            assertTrue(error(port, key).contains("ssl.trustStore.location"));
            assertTrue(error(port, key, "ssl.clientAuth=want").contains("ssl.clientAuth=none"));
            assertNull(read(port, key, "ssl.clientAuth=none").tls().trustStore());
            assertEquals("PEM", read(port, key, "ssl.server.trustStore.location=" + file).tls().trustStore().type());
        }
    }

    @Test
    void whatCannotHoldForCertificatesIsRefused() throws ConfigException {
        String port = "secureClientPort=2281";
        String supplier = "ssl.context.supplier.class=com.example.Keys";
        assertNull(read(port, supplier).tls().keyStore());
        assertTrue(error(port, supplier, "ssl.crl=true").contains("cannot be combined with ssl.context.supplier.class"));
        assertTrue(error(port, supplier, "ssl.x509.clientCertIdSanMatchRegex=(").contains("is not a valid regular expression"));
        assertTrue(error(port, supplier, "ssl.x509.clientCertIdSanExtractMatcherGroupIndex=1").contains("has no group 1"));
    }

    @Test
    void thereMayBeSeveralSuperUsers() throws ConfigException {
        assertEquals(Set.of("ann", "bob"), read("superUser=ann", "superUser.night=bob").saslSuperUsers());
    }

    @Test
    void whatIsRequiredIsAskedFor() {
        assertTrue(error("dataDir").contains("dataDir is not set"));
        assertTrue(error("dataDir=").contains("dataDir is not set"));
        assertTrue(error("clientPort").contains("clientPort is not set"));
    }

    @Test
    void valuesWithLineBreaksStillGiveOneLine() {
        assertTrue(error("fsyncPolicy=a\r\nb").contains("fsyncPolicy=a b"));
    }

    @Test
    void superDigestIsNeverPrinted() throws ConfigException {
        ServerConfig config = read("DigestAuthenticationProvider.superDigest=secret");
        assertNull(config.superDigest());
        assertTrue(config.warnings().toString().contains("There is no super user"));
        assertFalse(config.warnings().toString().contains("secret"));
    }

    @Test
    void oneServerLineGivesIdAndPort() throws ConfigException {
        ServerConfig config = read("clientPort", "server.7=localhost:2888:3888;127.0.0.1:2199", "standaloneEnabled=false");
        assertEquals(7, config.serverId());
        assertEquals(2199, config.clientPort());
        assertEquals("127.0.0.1", config.bindAddress().getAddress().getHostAddress());
        assertFalse(config.standaloneEnabled());
        assertEquals(2181, read("clientPort", "server.1=[::1]:2888:3888:participant;2181").clientPort());
        assertEquals(2181, read("server.1=localhost:2888:3888").clientPort());
        assertTrue(error("server.1=localhost:2888:3888;2182").contains("contradicts"));
    }

    @Test
    void namesIgnoredAndUnknownKeysOnce() throws ConfigException {
        ServerConfig config = read("snapCount=5", "autopurge.purgeInterval=1", "initLimit=10", "admin.serverPort=8080",
            "metricsProvider.maxQueueSize=7", "metricsProvider.className=x", "DataDir=/y", "my.plugin=1", "ssl.keyStore.location=/k");
        assertEquals(1, config.notices().size());
        String notice = config.notices().get(0);
        assertTrue(notice.contains("autopurge.purgeInterval, initLimit, snapCount, ssl.keyStore.location"), notice);
        String warnings = String.join("\n", config.warnings());
        assertTrue(warnings.contains("metricsProvider.maxQueueSize"), warnings);
        assertTrue(warnings.contains("metricsProvider.className=x is not supported"), warnings);
        assertTrue(warnings.contains("unknown key DataDir") && warnings.contains("did you mean dataDir?"), warnings);
        assertTrue(warnings.contains("unknown key my.plugin (kept as system property zookeeper.my.plugin)"), warnings);
    }

    @Test
    void onlySrvrIsAnsweredUnlessListed() throws ConfigException {
        assertTrue(read().fourLetterWordEnabled("srvr"));
        assertFalse(read().fourLetterWordEnabled("ruok"));
        ServerConfig some = read("4lw.commands.whitelist=stat, ruok");
        assertTrue(some.fourLetterWordEnabled("ruok") && some.fourLetterWordEnabled("stat"));
        assertTrue(some.fourLetterWordEnabled("srvr"));
        assertFalse(some.fourLetterWordEnabled("mntr"));
        assertTrue(read("4lw.commands.whitelist=*").fourLetterWordEnabled("wchc"));
    }

    @Test
    void eventsAreReplayedOnlyOnRequest() throws ConfigException {
        assertFalse(read().eventReplay());
        assertTrue(read("eventReplay=true").eventReplay());
        assertTrue(read("expireOnEventGap=true").eventReplay());
        assertFalse(read("expireOnEventGap=true", "eventReplay=false").eventReplay());
    }

    @Test
    void relativeDirectoriesStartAtTheWorkingDirectory() throws ConfigException {
        system.setProperty(ConfigReader.HOME_PROPERTY, "/opt/lockstep");
        assertEquals(Path.of("data").toAbsolutePath(), read("dataDir=./data").dataDir());
    }

    @Test
    void loadsFilesAndExportsUnknownKeys(@TempDir Path dir) throws Exception {
        Path file = write(dir.resolve("zoo.cfg"), "# comment\ndataDir=" + dir + " \nclientPort = 0\nlockstep-test.key=v1\n");
        System.setProperty("zookeeper.lockstep-test.key", "v0");
        try {
            ServerConfig config = ServerConfig.load(file);
            assertEquals(dir.toAbsolutePath(), config.dataDir());
            assertEquals(0, config.clientPort());
            assertEquals("v1", System.getProperty("zookeeper.lockstep-test.key"));
        } finally {
            ServerConfig.load(write(file, "dataDir=" + dir + "\nclientPort=0\n"));
            System.clearProperty("zookeeper.lockstep-test.key");
        }
    }

    @Test
    void aLineThatWasRemovedDoesNotLiveOnAsSystemProperty(@TempDir Path dir) throws Exception {
        String plain = "dataDir=" + dir + "\nclientPort=0\n";
        String tls = plain + "secureClientPort=2281\nssl.context.supplier.class=Own\n";
        Path file = write(dir.resolve("zoo.cfg"), tls + "X509AuthenticationProvider.superUser=CN=root\n");
        try {
            assertEquals("CN=root", ServerConfig.load(file).certificateRules().superUser());
            assertNull(ServerConfig.load(write(file, tls)).certificateRules().superUser());
            assertNull(System.getProperty("zookeeper.X509AuthenticationProvider.superUser"));
        } finally {
            ServerConfig.load(write(file, plain));
        }
    }

    @Test
    void theFilesStayWhileTheirSupplierWaitsForARestart(@TempDir Path dir) throws Exception {
        Path key = write(dir.resolve("key.pem"), "-");
        ServerConfig files = read("secureClientPort=2281", "ssl.keyStore.location=" + key, "ssl.trustStore.location=" + key);
        ServerConfig supplied = read("secureClientPort=2281", "ssl.keyStore.location=" + key, "ssl.context.supplier.class=Own");
        assertEquals(files.tls(), files.changeTo(supplied).config().tls(), "else all whom the JDK trusts come in");
    }

    @Test
    void theJvmChoosesOcspWhereRevocationIsChecked(@TempDir Path dir) throws Exception {
        String keys = "ssl.keyStore.location=" + write(dir.resolve("key.pem"), "-");
        assertFalse(read("secureClientPort=2281", "ssl.clientAuth=none", keys, "ssl.crl=true").tls().ocsp());
        Security.setProperty("ocsp.enable", "true");
        try {
            assertTrue(read("secureClientPort=2281", "ssl.clientAuth=none", keys, "ssl.crl=true").tls().ocsp());
            assertFalse(read("secureClientPort=2281", "ssl.clientAuth=none", keys, "ssl.crl=true", "ssl.ocsp=false").tls().ocsp());
            assertFalse(read("secureClientPort=2281", "ssl.clientAuth=none", keys).tls().ocsp());
        } finally {
            Security.setProperty("ocsp.enable", "false");
        }
    }

    @Test
    void scrapersAreAskedForACertificateOnlyWithATrustStore(@TempDir Path dir) throws Exception {
        Path store = write(dir.resolve("key.pem"), "-");
        system.setProperty("zookeeper.metricsProvider.className", AdminConfig.PROMETHEUS);
        String[] lines = {"metricsProvider.httpsPort=7443", "metricsProvider.ssl.need.client.auth=false",
            "metricsProvider.ssl.keyStore.location=" + store};
        assertEquals(TlsConfig.ClientAuth.NONE, read(lines).admin().metricsTls().clientAuth());
        system.setProperty("zookeeper.metricsProvider.ssl.trustStore.location", store.toString());
        assertEquals(TlsConfig.ClientAuth.WANT, read(lines).admin().metricsTls().clientAuth());
    }

    @Test
    void serverLinesMayLiveInADynamicFile(@TempDir Path dir) throws Exception {
        Path dynamic = write(dir.resolve("zoo.cfg.dynamic"), "server.3=localhost:1:2;2199\nversion=1a\n");
        assertEquals(3, read("clientPort", "dynamicConfigFile=" + dynamic).serverId());
        assertTrue(error("clientPort", "dynamicConfigFile=" + dynamic, "server.1=h:1:2").contains("cannot be combined with"));
    }

    @Test
    void unreadableFilesAreNamed(@TempDir Path dir) throws IOException {
        Path missing = dir.resolve("none.cfg");
        assertEquals(missing + ": no such file; copy conf/zoo_sample.cfg there and edit it", loadError(missing));
        assertTrue(loadError(dir).startsWith(dir + ": cannot be read"), loadError(dir));
        Path escape = write(dir.resolve("escape.cfg"), "dataDir=\\uZZZZ\n");
        assertTrue(loadError(escape).startsWith(escape + ": line 1: \\u must be followed by"), loadError(escape));
    }

    @Test
    void commentsMayBeInAnyEncoding(@TempDir Path dir) throws Exception {
        byte[] latin1 = ("# caf\u00e9\ndataDir=" + dir + "\nclientPort=1\n").getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(1, ServerConfig.load(Files.write(dir.resolve("zoo.cfg"), latin1)).clientPort());
    }

    @Test
    void zooKeepersShortCommandLine() throws ConfigException {
        ServerConfig config = ServerConfig.ofArguments("2185", "/d", "500", "9");
        assertEquals(2185, config.clientPort());
        assertEquals(Path.of("/d"), config.dataDir());
        assertEquals(500, config.tickTimeMillis());
        assertEquals(9, config.maxClientCnxns());
        assertEquals(3000, ServerConfig.ofArguments("0", "/d").tickTimeMillis());
        assertTrue(assertThrows(ConfigException.class, ServerConfig::ofArguments).getMessage().startsWith("usage: "));
        assertThrows(ConfigException.class, () -> ServerConfig.ofArguments("1", "2", "3", "4", "5"));
    }

    private static String loadError(Path file) {
        return assertThrows(ConfigException.class, () -> ServerConfig.load(file)).getMessage();
    }

    private static Path write(Path file, String text) throws IOException {
        return Files.write(file, text.getBytes(StandardCharsets.UTF_8));
    }
}
