package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Id;

/** Nobody gets at znodes over HTTP who would not as a client. */
class ZnodePagesTest {
    private static final Identities BOB = new Identities(List.of(new Id("digest", "bob:x")));

    @TempDir
    Path directory;

    private static String refusal(Identities reader, String... lines) throws ConfigException {
        Properties settings = new Properties();
        settings.setProperty("dataDir", "/nowhere");
        for (String line : lines) {
            settings.setProperty(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        return ZnodePages.refusal(ServerConfig.of(settings), reader);
    }

    @Test
    void whereClientsMustHaveSignedInSoMustWhoComesThisWay() throws ConfigException {
        assertNull(refusal(Identities.NONE, "clientPort=2181"));
        String[] strict = {"clientPort=2181", "enforce.auth.enabled=true", "enforce.auth.schemes=digest"};
        assertNotNull(refusal(Identities.NONE, strict));
        assertNull(refusal(BOB, strict));
        assertNotNull(refusal(BOB, "clientPort=2181", "sessionRequireClientSASLAuth=true"));
    }

    @Test
    void whereClientsNeedACertificateSoDoesWhoComesThisWay() throws Exception {
        Path key = Files.createFile(directory.resolve("key.pem"));
        String tls = "ssl.keyStore.location=" + key;
        assertNotNull(refusal(BOB, "secureClientPort=2281", tls));
        assertNull(refusal(new Identities(List.of(DigestAuth.SUPER)), "secureClientPort=2281", tls));
        assertNull(refusal(BOB, "secureClientPort=2281", tls, "ssl.clientAuth=none"));
        assertNull(refusal(BOB, "secureClientPort=2281", tls, "clientPort=2181"));
        assertNull(refusal(BOB, "secureClientPort=2281", tls, "admin.forceHttps=true", "admin.needClientAuth=true",
                "ssl.quorum.keyStore.location=" + key, "ssl.quorum.trustStore.location=" + key));
    }
}
