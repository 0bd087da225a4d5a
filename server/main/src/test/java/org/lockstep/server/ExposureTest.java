package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;

class ExposureTest {
    private static final List<Acl> OPEN = List.of(new Acl(31, new Id("world", "anyone")));
    private static final List<Acl> READ_ONLY = List.of(new Acl(1, new Id("world", "anyone")), new Acl(31, new Id("sasl", "bob")));

    @TempDir
    Path directory;

    private List<String> of(List<Acl> root, String... settings) throws ConfigException {
        Properties file = new Properties();
        file.setProperty("dataDir", directory.toString());
        file.setProperty("clientPort", "2181");
        file.setProperty("ssl.clientAuth", "none");
        for (String setting : settings) {
            file.setProperty(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        return Exposure.of(ServerConfig.of(file), root);
    }

    @Test
    void tellsWhatIsWideOpen() throws Exception {
        String guessed = DigestAuth.idOf("super:admin".getBytes(), "SHA1");
        List<String> open = of(OPEN, "4lw.commands.whitelist=*", "DigestAuthenticationProvider.superDigest=" + guessed);
        assertEquals(3, open.size(), open.toString());
        assertTrue(open.get(2).contains("superDigest"));
        assertTrue(of(READ_ONLY, "skipACL=yes").get(0).contains("skipACL"));
    }

    @Test
    void thePortForTlsIsAWayInToo() throws Exception {
        String key = "ssl.keyStore.location=" + Files.createFile(directory.resolve("key.pem"));
        assertEquals(1, of(OPEN, "clientPortAddress=127.0.0.1", "secureClientPort=2281", key).size());
        assertEquals(List.of(), of(OPEN, "clientPort=0", "secureClientPort=2281", "secureClientPortAddress=127.0.0.1", key));
    }

    @Test
    void saysNothingWhereNothingIs() throws Exception {
        String good = DigestAuth.idOf("super:x7Rw-93hQ".getBytes(), "SHA1");
        assertEquals(List.of(), of(READ_ONLY, "DigestAuthenticationProvider.superDigest=" + good));
        assertEquals(List.of(), of(OPEN, "4lw.commands.whitelist=*", "clientPortAddress=127.0.0.1"), "nobody else can connect");
    }
}
