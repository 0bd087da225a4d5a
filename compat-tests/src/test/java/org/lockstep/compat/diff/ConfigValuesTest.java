package org.lockstep.compat.diff;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.ServerList;

/** Whatever ZooKeeper's own parser accepts in zoo.cfg, Lockstep accepts too. */
class ConfigValuesTest {
    /** Every numeric key that both have. */
    private static final String KEYS = """
            clientPortListenBacklog maxClientCnxns maxCnxns nio.sessionlessCnxnTimeout globalOutstandingLimit
            jute.maxbuffer connection_throttle_tokens connection_throttle_fill_time connection_throttle_fill_count
            connection_throttle_freeze_time connection_throttle_drop_increase connection_throttle_drop_decrease
            connection_throttle_decrease_ratio connection_throttle_global_session_weight
            connection_throttle_renew_session_weight request_throttle_max_requests throttled_op_wait_time
            largeRequestThreshold largeRequestMaxBytes netty.server.outstandingHandshake.limit tickTime
            minSessionTimeout maxSessionTimeout fsync.warningthresholdms znode.container.checkIntervalMs
            znode.container.maxPerMinute znode.container.maxNeverUsedIntervalMs admin.serverPort admin.idleTimeout
            metricsProvider.httpPort electionPortBindRetry initLimit syncLimit electionAlg quorum.cnxn.threads.size
            multiRead.maxOps multiRead.maxResponseBytes clientPort""";

    private static final List<String> NUMBERS =
            List.of("-5", "0", "+03", "70000", "200000000", "2147483647", "4294967296", "0X10", "4M", "");

    @TempDir
    private Path dataDir;

    private final Properties zooCfg = new Properties();

    @BeforeEach
    void describeEnsemble() throws IOException {
        Files.writeString(dataDir.resolve("myid"), "1");
        zooCfg.setProperty("dataDir", dataDir.toString());
        zooCfg.setProperty("clientPort", "2181");
        zooCfg.setProperty("initLimit", "10");
        zooCfg.setProperty("syncLimit", "5");
        zooCfg.setProperty("quorum.auth.enableSasl", "true");
        zooCfg.setProperty("server.1", "127.0.0.1:2888:3888");
        zooCfg.setProperty("server.2", "127.0.0.2:2888:3888");
    }

    /** Returns null if ZooKeeper refuses the configuration. */
    private static QuorumPeerConfig askZooKeeper(Properties settings) {
        Properties before = (Properties) System.getProperties().clone();
        try {
            QuorumPeerConfig config = new QuorumPeerConfig();
            config.parseProperties(settings);
            return config;
        } catch (IOException | QuorumPeerConfig.ConfigException | IllegalArgumentException e) {
            return null;
        } finally {
            System.getProperties().keySet().retainAll(before.keySet()); // it exports the keys that it does not parse
        }
    }

    @Test
    void numbers() {
        List<String> refused = new ArrayList<>();
        int accepted = 0;
        for (String key : KEYS.split("\\s+")) {
            for (String number : NUMBERS) {
                Properties settings = (Properties) zooCfg.clone();
                settings.setProperty(key, number);
                if (askZooKeeper(settings) == null) {
                    continue;
                }
                try {
                    ServerConfig.of(settings);
                    accepted++;
                } catch (ConfigException e) {
                    refused.add(e.getMessage());
                }
            }
        }
        assertEquals(List.of(), refused);
        assertTrue(accepted > 250, "ZooKeeper accepted only " + accepted);
    }

    @ParameterizedTest
    @CsvSource({
        "jute.maxbuffer, 2147483647, using 1073741824",
        "jute.maxbuffer, 100, using 1024",
        "jute.maxbuffer, 4M, The default is used: 1048575",
        "globalOutstandingLimit, 0, using 1",
        "multiRead.maxResponseBytes, 4294967296, using 2147483647",
        "minSessionTimeout, -5, using 0",
        "quorum.cnxn.threads.size, 5000, using 1000"
    })
    void aReplacedValueIsReported(String key, String value, String ending) throws ConfigException {
        zooCfg.setProperty(key, value);
        List<String> warnings = ServerConfig.of(zooCfg).warnings();
        assertTrue(
                warnings.stream().anyMatch(line -> line.contains(key + "=" + value) && line.endsWith(ending)),
                warnings.toString());
    }

    @Test
    void largeValuesTakeEffect() throws ConfigException {
        zooCfg.setProperty("jute.maxbuffer", "0x7fffffff");
        zooCfg.setProperty("znode.container.maxNeverUsedIntervalMs", "2592000000");
        ServerConfig config = ServerConfig.of(zooCfg);
        assertEquals(1 << 30, config.juteMaxBufferBytes());
        assertEquals(2_592_000_000L, config.containerMaxNeverUsedIntervalMillis());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "255", "+1001", "0257", "2147483647", "2147483648", "9223372036854775807", "-7"})
    void serverIds(String id) throws Exception {
        Files.writeString(dataDir.resolve("myid"), id);
        zooCfg.setProperty("server." + id, "127.0.0.3:2888:3888");
        ServerConfig config = ServerConfig.of(zooCfg);
        long expected = askZooKeeper(zooCfg).getServerId();
        assertEquals(expected, config.configuredServerId());
        assertTrue(config.ensemble().membershipText().contains("server." + expected + "=127.0.0.3:"));
        assertTrue(config.serverId() >= 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.3:1:2;",
                "127.0.0.3:1:2:",
                "127.0.0.3:1:2|",
                "127.0.0.3:+1:0",
                "127.0.0.3:1:2: OBSERVER ;3",
                "127.0.0.3:1:2:participant:;3:;;",
                "127.0.0.3:1:2;0",
                "127.0.0.3:1:2;:3",
                ":1:2",
                "[127.0.0.3]:1:2;[::]:3",
                "[fe80::3%lo]:1:2"
            })
    void serverLines(String line) throws Exception {
        zooCfg.setProperty("server.3", line);
        QuorumServer expected = askZooKeeper(zooCfg).getServers().get(3L);
        List<EnsembleServer> servers = ServerConfig.of(zooCfg).ensemble().servers();
        EnsembleServer server = servers.get(2);
        assertEquals(
                Stream.of(
                                expected.addr.getOne().getPort(),
                                expected.electionAddr.getOne().getPort(),
                                expected.type.name().equals("OBSERVER"),
                                expected.clientAddr == null ? -1 : expected.clientAddr.getPort())
                        .toList(),
                List.of(
                        server.address().quorumPort(),
                        server.address().electionPort(),
                        server.observer(),
                        server.clientPort()));
        String written = ServerList.write(servers);
        assertEquals(written, ServerList.write(ServerList.read(written)));
    }
}
