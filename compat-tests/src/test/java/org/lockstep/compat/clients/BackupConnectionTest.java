package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.door.FreePorts;

/** Backup jobs keep working while an operator secures the server. */
@Tag("slow")
class BackupConnectionTest {
    private static final int DATA_BYTES = 10_000;

    private final int adminPort = FreePorts.next();
    private final String admin = ServerProcess.HOST + ":" + adminPort;

    @TempDir
    private Path directory;

    @Tag("release")
    @Test
    void aPasswordMayHaveAnyCharacter() throws Exception {
        String password = "p\u00e4rol\u20ac x";
        Path file = Files.writeString(directory.resolve("password"), password);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        String digest = DigestAuth.idOf(("super:" + password).getBytes(UTF_8), "SHA1");

        try (ServerProcess server =
                new LockstepProcess(options().set("DigestAuthenticationProvider.superDigest", digest)).start()) {
            create(server, Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("digest", "bob:hash"))));
            ScriptRunner.Run run = new ScriptRunner(directory, "lockstep")
                    .environment("ZK_SUPER_PASSWORD_FILE", file.toString())
                    .run(
                            "backup",
                            "--server",
                            admin,
                            "--to",
                            directory.resolve("backups").toString());

            assertEquals(0, run.code(), run.toString());
        }
    }

    @Tag("release")
    @Test
    void aContinuousBackupFollowsTheAdminPortToHttps() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        X509Bundle certificate = new CertificateBuilder()
                .subject("CN=server")
                .addSanIpAddress(ServerProcess.HOST)
                .ecp256()
                .buildIssuedBy(keys.authority());
        String keyFile = keys.keyFile("server", certificate, "pem").toString();
        String trustFile = keys.trustFile("pem").toString();
        Path settings = Files.write(
                directory.resolve("client.properties"),
                List.of(
                        "zookeeper.ssl.trustStore.location=" + trustFile,
                        "zookeeper.ssl.keyStore.location=" + keyFile));
        ServerOptions secured = options()
                .set("admin.forceHttps", "true")
                .set("ssl.quorum.keyStore.location", keyFile)
                .set("ssl.quorum.trustStore.location", trustFile);
        Path backups = Files.createDirectory(directory.resolve("backups"));
        ScriptRunner script =
                new ScriptRunner(directory, "lockstep").environment("ZK_CLIENT_CONFIG", settings.toString());

        try (ServerProcess plain = new LockstepProcess(options()).start();
                ScriptRunner.Running backup =
                        script.start("follow", "backup", "--follow", "--server", admin, "--to", backups.toString())) {
            awaitSaved(backup, backups, 1);
            plain.stop();
            try (ServerProcess server = new LockstepProcess(secured).start()) {
                create(server, ZooDefs.Ids.OPEN_ACL_UNSAFE);
                awaitSaved(backup, backups, DATA_BYTES);
            }
        }
    }

    private ServerOptions options() throws IOException {
        return new ServerOptions(Files.createDirectories(directory.resolve("server"))).adminPort(adminPort);
    }

    private static void create(ServerProcess server, List<ACL> acl) throws Exception {
        ZooKeeper client = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
        try {
            client.create("/data", new byte[DATA_BYTES], acl, CreateMode.PERSISTENT);
        } finally {
            client.close();
        }
    }

    private static void awaitSaved(ScriptRunner.Running backup, Path backups, long bytes) throws Exception {
        Await.until(bytes + " bytes of transactions in the backup", () -> {
            assertTrue(backup.process().isAlive(), backup::said);
            try (Stream<Path> files = Files.list(backups)) {
                return files.anyMatch(file -> file.getFileName().toString().startsWith("order.")
                        && file.toFile().length() >= bytes);
            }
        });
    }
}
