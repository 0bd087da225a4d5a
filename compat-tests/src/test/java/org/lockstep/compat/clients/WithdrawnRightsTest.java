package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;

/** A running server closes the connections whose rights are taken away, and no others. */
@Tag("slow")
class WithdrawnRightsTest {
    private static final String SUPER_DIGEST = "DigestAuthenticationProvider.superDigest";
    private static final int TIMEOUT_MILLIS = 600_000;

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private Properties settings;
    private LockstepServer server;

    @BeforeEach
    void configure() {
        settings = new ServerOptions(directory)
                .set("admin.enableServer", "false")
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .config();
    }

    private void start() throws Exception {
        Files.createDirectories(Path.of(settings.getProperty("dataDir")));
        server = cleanup.closeLater(LockstepServer.start(ServerConfig.of(settings)));
    }

    private void reload(String key, String value) throws Exception {
        settings.setProperty(key, value);
        server.reload(ServerConfig.of(settings));
    }

    private static void read(RawClient client) throws IOException {
        client.call(OpCode.exists, new ExistsRequest("/", false));
    }

    private RawClient logIn(String password) throws Exception {
        RawClient client = cleanup.closeLater(RawClient.withSession(server.clientPort(), TIMEOUT_MILLIS));
        client.call(OpCode.auth, new AuthPacket(0, "digest", password.getBytes(UTF_8)));
        return client;
    }

    private static String digestOf(String password) {
        return DigestAuth.idOf(password.getBytes(UTF_8), "SHA1");
    }

    @Test
    void aNewSuperPasswordEndsTheConnectionsOfTheOldOne() throws Exception {
        settings.setProperty(SUPER_DIGEST, digestOf("super:leaked"));
        start();
        RawClient leaked = logIn("super:leaked");
        RawClient ordinary = logIn("user:password");
        reload("maxClientCnxns", "100");
        read(leaked);

        reload(SUPER_DIGEST, digestOf("super:new"));

        assertThrows(IOException.class, () -> read(leaked));
        read(ordinary);
    }
}
