package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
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
class AdmissionTest {
    private static final Identities BOB = new Identities(List.of(new Id("digest", "bob:x")));
    private static final Identities SUPER = new Identities(List.of(DigestAuth.SUPER));
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();
    private static final Origin OWN_HOST = new Origin(ADDRESS, true, false, false, "localhost");
    private static final Origin OTHER_HOST = new Origin(ADDRESS, false, false, false, "zk.test");
    private static final Origin ENCRYPTED = new Origin(ADDRESS, false, true, false, "zk.test");
    private static final Origin CERTIFIED = new Origin(ADDRESS, false, true, true, "zk.test");

    @TempDir
    private Path directory;

    private static int status(Origin origin, Identities caller, String... lines) throws ConfigException {
        Properties settings = new Properties();
        settings.setProperty("dataDir", "/nowhere");
        for (String line : lines) {
            settings.setProperty(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        settings.setProperty("ssl.trustStore.location", settings.getProperty("ssl.keyStore.location", ""));
        CommandPages.Failure refusal = Admission.refusal(ServerConfig.of(settings), origin, caller);
        return refusal == null ? 200 : refusal.status();
    }

    @Test
    void anotherHostNeedsACredentialThatTheServerCanCheck() throws ConfigException {
        assertEquals(200, status(OWN_HOST, Identities.NONE, "clientPort=2181"));
        assertEquals(403, status(OTHER_HOST, Identities.NONE, "clientPort=2181"));
        assertEquals(403, status(OTHER_HOST, BOB, "clientPort=2181", "skipACL=yes", "admin.snapshot.ignoreAcls=true"));
        assertEquals(200, status(OTHER_HOST, SUPER, "clientPort=2181"));
        assertEquals(200, status(CERTIFIED, Identities.NONE, "clientPort=2181"));
        assertEquals(200, status(OTHER_HOST, Identities.NONE, "clientPort=2181", "admin.openToOtherHosts=true"));
    }

    @Test
    void anotherHostNeedsHttpsUnlessItMayUseAPlaintextClientPort() throws Exception {
        String keys = "ssl.keyStore.location=" + Files.createFile(directory.resolve("key.pem"));
        assertEquals(426, status(OTHER_HOST, SUPER, "secureClientPort=2281", keys));
        assertEquals(426, status(OTHER_HOST, SUPER, "clientPort=2181", "clientPortAddress=127.0.0.1"));
        assertEquals(200, status(OTHER_HOST, SUPER, "secureClientPort=2281", keys, "clientPort=2181"));
        assertEquals(200, status(ENCRYPTED, SUPER, "secureClientPort=2281", keys));
        assertEquals(403, status(ENCRYPTED, BOB, "secureClientPort=2281", keys, "ssl.clientAuth=none"));
    }

    @Test
    void theOwnHostMayUseTheNamesInTheConfiguration() throws ConfigException {
        Origin byName = new Origin(ADDRESS, true, false, false, "ZK.test");
        assertEquals(403, status(byName, BOB, "clientPort=2181"));
        assertEquals(200, status(byName, BOB, "clientPort=2181", "server.1=zk.test:2888:3888"));
        assertEquals(200, status(byName, BOB, "clientPort=2181", "admin.serverAddress=zk.test"));
    }

    @Test
    void callersMustAuthenticateAsClientsDo() throws ConfigException {
        String[] strict = {"clientPort=2181", "enforce.auth.enabled=true", "enforce.auth.schemes=digest"};
        assertEquals(403, status(OWN_HOST, Identities.NONE, strict));
        assertEquals(200, status(OWN_HOST, BOB, strict));
        assertEquals(403, status(CERTIFIED, BOB, "clientPort=2181", "sessionRequireClientSASLAuth=true"));
    }

    @Test
    void callersNeedACertificateIfClientsDo() throws Exception {
        String keys = "ssl.keyStore.location=" + Files.createFile(directory.resolve("key.pem"));
        assertEquals(403, status(OWN_HOST, BOB, "secureClientPort=2281", keys));
        assertEquals(403, status(OTHER_HOST, BOB, "secureClientPort=2281", keys, "admin.openToOtherHosts=true"));
        assertEquals(200, status(OWN_HOST, SUPER, "secureClientPort=2281", keys));
        assertEquals(200, status(CERTIFIED, BOB, "secureClientPort=2281", keys));
        assertEquals(200, status(OWN_HOST, BOB, "secureClientPort=2281", keys, "ssl.clientAuth=none"));
        assertEquals(200, status(OWN_HOST, BOB, "secureClientPort=2281", keys, "clientPort=2181"));
    }
}
