package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.state.acl.DigestAuth;

/** The admin port of a server on another host that has no {@code admin.} settings. */
@Tag("slow")
@Tag("root")
class RemoteAdminTest {
    private static final String SUPER = "super:secret";

    @TempDir
    private Path directory;

    @Test
    void onlyMonitoringIsSentInTheClear() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        try (NetworkLab network = new NetworkLab(1);
                ServerProcess server = new LockstepProcess(options(network, keys))) {
            server.launch();
            Await.logged(server, "Started AdminServer");
            String http = "http://" + network.clientAddress(0) + ":8080";
            String https = http.replace("http:", "https:");
            SslContextBuilder tls = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(keys.authority().getCertificate());

            assertEquals(200, status(tls, http + "/health/ready", "made:up"));
            assertEquals(426, status(tls, http + "/commands/snapshot", SUPER));
            assertEquals(403, status(tls, https + "/commands/snapshot", "made:up"));
            assertEquals(403, status(tls, https + "/backup-token", "made:up"));
            assertEquals(200, status(tls, https + "/page/znode", SUPER));
            X509Bundle client = keys.client("CN=client");
            tls.keyManager(client.getKeyPair().getPrivate(), client.getCertificatePath());
            assertEquals(200, status(tls, https + "/page/znode", "made:up"));

            // The server would refuse the password over HTTP, and the tool would then fail.
            Path settings = Files.write(
                    directory.resolve("client.properties"),
                    List.of("zookeeper.ssl.trustStore.location=" + keys.trustFile("pem")));
            ScriptRunner tool =
                    new ScriptRunner(directory, "lockstep").environment("ZK_CLIENT_CONFIG", settings.toString());
            String to = "--to=" + directory.resolve("backups");
            ScriptRunner.Run refused =
                    tool.run("backup", "--follow", "--rotate=1h", "--keep=2", "--server=" + https, to);
            assertEquals(1, refused.code(), refused::toString);
            assertTrue(refused.err().contains("no password was given"), refused::toString);
            ScriptRunner.Run saved = tool.environment("ZK_AUTH", SUPER).run("backup", "--server=" + http, to);
            assertEquals(0, saved.code(), saved::toString);
        }
    }

    /** A container's port forwarder connects from the server's own address, just like a command on its host. */
    @Test
    @Tag("release")
    void aCommandOnTheServersHostGoesThroughLoopback() throws Exception {
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"), List.of("dataDir=" + directory.resolve("data"), "clientPort=2181"));
        try (NetworkLab network = new NetworkLab(1);
                ServerProcess server = new LockstepProcess(new ServerOptions(directory)
                        .zooCfg(zooCfg)
                        .host(network.clientAddress(0))
                        .commandPrefix(network.commandPrefix(0)))) {
            server.launch();
            Await.logged(server, "Started AdminServer");
            ScriptRunner tool = new ScriptRunner(directory, "lockstep").commandPrefix(network.commandPrefix(0));
            String to = "--to=" + directory.resolve("backups");

            ScriptRunner.Run refused = tool.run("backup", "--server=http://" + network.clientAddress(0) + ":8080", to);
            assertTrue(refused.err().contains("ask localhost"), refused::toString);
            ScriptRunner.Run saved = tool.run("backup", "--server=" + network.clientAddress(0) + ":2181", to);
            assertEquals(0, saved.code(), saved::toString);
        }
    }

    private ServerOptions options(NetworkLab network, TlsKeys keys) throws Exception {
        String host = network.clientAddress(0);
        X509Bundle certificate = new CertificateBuilder()
                .subject("CN=server")
                .addSanIpAddress(host)
                .ecp256()
                .buildIssuedBy(keys.authority());
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("data"),
                        "secureClientPort=2281",
                        "ssl.keyStore.location=" + keys.keyFile("server", certificate, "pem"),
                        "ssl.trustStore.location=" + keys.trustFile("pem"),
                        "DigestAuthenticationProvider.superDigest=" + DigestAuth.idOf(SUPER.getBytes(UTF_8), "SHA1")));
        return new ServerOptions(directory).zooCfg(zooCfg).host(host).commandPrefix(network.commandPrefix(0));
    }

    private static int status(SslContextBuilder tls, String url, String user) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "digest " + user)
                .build();
        try (HttpClient http = HttpClient.newBuilder()
                .sslContext(((JdkSslContext) tls.build()).context())
                .build()) {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }
}
