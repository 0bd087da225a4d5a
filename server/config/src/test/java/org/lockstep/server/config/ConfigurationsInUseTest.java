package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * zoo.cfg as products, images, charts and people write it: this server reads what ZooKeeper starts with, or names every feature
 * that it lacks for that.
 */
class ConfigurationsInUseTest {
    private static final Pattern KEY = Pattern.compile(": ([\\w.]+)=");

    @TempDir
    Path directory;

    private Path write(String text) throws IOException {
        Path data = Files.createDirectories(directory.resolve("data"));
        Files.writeString(data.resolve("myid"), "2\n");
        Path members = Files.writeString(directory.resolve("zoo.cfg.dynamic.100000000"), """
            server.1=zk-0.zk:2888:3888:participant;2181
            server.2=zk-1.zk:2888:3888:participant;2181
            server.3=zk-2.zk:2888:3888:observer;2181
            """);
        return Files.writeString(directory.resolve("zoo.cfg"), text.replace("{data}", data.toString())
            .replace("{log}", directory.resolve("log").toString()).replace("{members}", members.toString()));
    }

    private static Arguments of(String name, int servers, String text) {
        return Arguments.of(name, servers, text);
    }

    static Stream<Arguments> started() {
        return Stream.of(
            of("a broker's companion", 1, """
                # the broker keeps its metadata here
                dataDir={data}
                clientPort=2181
                maxClientCnxns=0
                admin.enableServer=false
                """),
            of("an image that writes the file from its environment", 1, """
                dataDir={data}
                dataLogDir={log}
                tickTime=2000
                initLimit=5
                syncLimit=2
                autopurge.snapRetainCount=3
                autopurge.purgeInterval=0
                maxClientCnxns=60
                standaloneEnabled=true
                admin.enableServer=true
                server.1=localhost:2888:3888;2181
                """),
            of("an operator on Kubernetes with open ACLs", 3, """
                4lw.commands.whitelist=*
                clientPort=2181
                tickTime=2000
                initLimit=300
                syncLimit=10
                maxClientCnxns=2000
                maxTimeToWaitForEpoch=2000
                maxSessionTimeout=60000000
                dataDir={data}
                dataLogDir={log}
                autopurge.snapRetainCount=10
                autopurge.purgeInterval=1
                preAllocSize=131072
                snapCount=3000000
                leaderServes=yes
                standaloneEnabled=false
                reconfigEnabled=true
                skipACL=true
                metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
                metricsProvider.httpPort=7000
                electionPortBindRetry=0
                quorumListenOnAllIPs=true
                server.1=zk-0:2888:3888
                server.2=zk-1:2888:3888
                server.3=zk-2:2888:3888
                """),
            of("an operator that keeps the members in a file of their own", 3, """
                dataDir={data}
                standaloneEnabled=false
                reconfigEnabled=true
                skipACL=yes
                initLimit=10
                syncLimit=2
                tickTime=2000
                globalOutstandingLimit=1000
                preAllocSize=65536
                snapCount=10000
                commitLogCount=500
                snapSizeLimitInKb=4194304
                maxCnxns=0
                maxClientCnxns=60
                minSessionTimeout=4000
                maxSessionTimeout=40000
                quorumListenOnAllIPs=false
                admin.serverPort=8080
                dynamicConfigFile={members}
                """),
            of("a role for machines, with groups and weights", 5, """
                tickTime = 2000
                initLimit = 10
                syncLimit = 5
                dataDir = {data}
                clientPort = 2181
                forceSync = no
                jute.maxbuffer = 16777216
                fastleader.maxNotificationInterval = 10000
                quorum.cnxn.threads.size = 20
                server.1 = a:2888:3888
                server.2 = b:2888:3888
                server.3 = c:2888:3888
                server.4 = d:2888:3888
                server.5 = e:2888:3888
                group.1 = 1:2:3
                group.2 = 4:5
                weight.1 = 10
                minView = 5
                """),
            of("ZooKeeper's own tests", 1, """
                tickTime=4000
                initLimit=10
                syncLimit=5
                dataDir={data}
                clientPort=11221
                maxClientCnxns=-1
                localSessionsEnabled=true
                localSessionsUpgradingEnabled=false
                snapshot.trust.empty=false
                """),
            of("the digest scheme by its class", 1, """
                dataDir={data}
                clientPort=2181
                authProvider.1=org.apache.zookeeper.server.auth.DigestAuthenticationProvider
                DigestAuthenticationProvider.digestAlg=SHA3-256
                DigestAuthenticationProvider.superDigest=super:xQJmxLMiHGwaqBvst5y6rkB6HQs=
                """),
            of("Kerberos", 1, """
                dataDir={data}
                clientPort=2181
                authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
                jaasLoginRenew=3600000
                requireClientAuthScheme=sasl
                sessionRequireClientSASLAuth=true
                """),
            of("keys for TLS and Kerberos that nothing uses", 1, """
                dataDir={data}
                clientPort=2181
                portUnification=false
                sslQuorum=false
                ssl.clientAuth=none
                ssl.keyStore.location={data}/ks.p12
                ssl.trustStore.type=PKCS12
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                jaasLoginRenew=3600000
                kerberos.removeHostFromPrincipal=true
                requireClientAuthScheme=sasl
                """),
            of("somebody who could not type, on an old machine", 1, """
                ticktime=2000
                tickTim=2000
                tickTime=400000
                dataDir={data}
                dataLogDir={log}/
                clientPort=2181
                clientPortAddress=127.0.0.1
                server1=localhost:2888:3888
                autopurge.purgeInteval=12
                zookeeper.admin.enableServer=true
                zookeeper.electionPortBindRetry=30
                cnxTimeout=3000
                electionAlg=3
                i# The number of milliseconds of each tick
                """));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void started(String name, int servers, String text) throws Exception {
        assertEquals(servers, ConfigReader.readFile(write(text), new Properties()).ensemble().size());
    }

    static Stream<Arguments> refused() {
        return Stream.of(
            Arguments.of("everything that is safe", """
                dataDir={data}
                secureClientPort=2281
                clientPort=2181
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider
                ssl.keyStore.location={data}/ks.pem
                audit.enable=true
                sslQuorum=true
                ssl.quorum.clientAuth=need
                quorum.auth.enableSasl=true
                quorum.auth.learnerRequireSasl=true
                quorum.auth.serverRequireSasl=true
                quorum.auth.server.saslLoginContext=QuorumServer
                server.1=a:2888:3888
                server.2=b:2888:3888
                server.3=c:2888:3888
                """, List.of("sslQuorum", "ssl.clientAuth", "ssl.keyStore.location")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void refused(String name, String text, List<String> keys) throws Exception {
        Path file = write(text);
        String message = assertThrows(ConfigException.class, () -> ConfigReader.readFile(file, new Properties())).getMessage();
        assertEquals(keys, message.lines().map(line -> {
            Matcher key = KEY.matcher(line);
            return key.find() ? key.group(1) : line;
        }).toList());
    }
}
