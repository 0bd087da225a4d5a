package org.lockstep.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/**
 * Three servers, either with the defaults, or as secure-an-ensemble.md leaves them, with its files in {@code ~/ca}. The
 * first is started by the script and has the admin server; the others are embedded.
 */
final class RunbookEnsemble implements AutoCloseable {
    private static final String COMMON = """
            lagTimeout=off
            admin.serverAddress=127.0.0.1
            """;
    /** The super user's password is "secret". */
    private static final String SECURED = """
            DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=
            ssl.quorum.keyStore.location=~/ca/server.pem
            ssl.quorum.trustStore.location=~/ca/ca.pem
            ssl.keyStore.location=~/ca/server.pem
            ssl.trustStore.location=~/ca/ca.pem
            sslQuorum=true
            admin.forceHttps=true
            admin.needClientAuth=true
            """;

    private final Path home;
    private final boolean secured;
    private final int adminPort = FreePorts.next();
    private final List<ServerProcess> servers = new ArrayList<>();

    RunbookEnsemble(Path home, boolean secured) throws Exception {
        this.home = home;
        this.secured = secured;
        StringBuilder settings = new StringBuilder(COMMON + "admin.serverPort=" + adminPort + "\n");
        if (secured) {
            writeSecrets();
            settings.append(SECURED.replace("~", home.toString()));
        }
        for (int id = 1; id <= 3; id++) {
            Path directory = Files.createDirectory(home.resolve("zk" + id));
            ServerOptions options = new ServerOptions(directory).zooCfg(directory.resolve("zoo.cfg"));
            ServerProcess server = new LockstepProcess(InProcessServer.embed(options));
            servers.add(server);
            Files.writeString(Files.createDirectory(server.dataDir()).resolve("myid"), Integer.toString(id));
            settings.append("server.%d=127.0.0.1:%d:1%s%s\n"
                    .formatted(id, FreePorts.next(), secured ? ";;" : ";", server.connectString()));
        }
        for (ServerProcess server : servers) {
            Files.writeString(server.logFile().resolveSibling("zoo.cfg"), settings + "dataDir=" + server.dataDir());
        }
    }

    private void writeSecrets() throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=Lockstep CA")
                .setIsCertificateAuthority(true)
                .ecp256()
                .buildSelfSigned();
        writeSecret("ca.pem", authority.getCertificatePEM());
        for (String name : List.of("server", "admin", "app")) {
            X509Bundle key = new CertificateBuilder()
                    .subject("CN=" + name)
                    .addSanIpAddress(ServerProcess.HOST)
                    .ecp256()
                    .buildIssuedBy(authority);
            writeSecret(name + ".pem", key.getPrivateKeyPEM() + key.getCertificatePEM());
        }
        writeSecret("super.txt", "secret\n");
    }

    private void writeSecret(String name, String text) throws IOException {
        Path file =
                Files.writeString(Files.createDirectories(home.resolve("ca")).resolve(name), text, UTF_8);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Returns the shell of an operator on the first server's host, without waiting for a view. */
    RunbookShell start() throws Exception {
        servers.get(1).launch();
        servers.get(2).launch();
        Files.copy(Path.of("../conf/logback.xml"), home.resolve("zk1/logback.xml")); // reload reads the log
        control("start");
        List<String> addresses =
                servers.stream().map(ServerProcess::connectString).toList();
        RunbookShell shell = new RunbookShell(home, servers.get(0))
                .set("SERVERS", String.join(",", addresses))
                .set("ADMIN_PORT", adminPort);
        return secured ? shell : shell.unsecured();
    }

    /** A session of the application with the first server. */
    ZooKeeper connect(int timeoutMillis) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.sasl.client", "false"); // or the client would expect the name localhost
        if (secured) {
            config.setProperty("zookeeper.client.secure", "true");
            config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty("zookeeper.ssl.keyStore.location", home + "/ca/app.pem");
            config.setProperty("zookeeper.ssl.trustStore.location", home + "/ca/ca.pem");
        }
        String address = servers.get(0).connectString();
        return JavaClients.connect(address, watcher -> new ZooKeeper(address, timeoutMillis, watcher, config));
    }

    void stopOtherServers() throws IOException {
        servers.get(1).stop();
        servers.get(2).stop();
    }

    private void control(String action) throws Exception {
        ScriptRunner.Run run = new ScriptRunner(Files.createDirectories(home.resolve("script")), "lockstep")
                .environment("ZOOCFGDIR", home.resolve("zk1").toString())
                .run("server", action);
        assertEquals(0, run.code(), run.toString());
    }

    @Override
    public void close() {
        try {
            control("stop");
        } catch (Exception e) {
            throw new IllegalStateException("cannot stop the first server", e);
        } finally {
            servers.forEach(ServerProcess::close);
        }
    }
}
