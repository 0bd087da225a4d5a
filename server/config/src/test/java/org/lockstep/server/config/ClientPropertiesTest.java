package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ClientPropertiesTest {
    private static final String LOCATION = "zookeeper.ssl.keyStore.location";

    private static String read(String key, String text) throws ConfigException {
        return ClientProperties.parse("file", text).getProperty(key, "unset");
    }

    @Test
    void passwordsAreLiteral() throws ConfigException {
        assertEquals("'a' #b ", read("zookeeper.ssl.keyStore.password", "zookeeper.ssl.keystore.password='a' #b "));
    }

    @Test
    void aFileThatExistsUnderTheLiteralNameStaysInUse(@TempDir Path directory) throws Exception {
        Path store = Files.createFile(directory.resolve("keys #2"));
        assertEquals(store.toString(), read(LOCATION, LOCATION + "=" + store));
    }

    @Test
    void zooKeepersSpellingWins() throws ConfigException {
        assertEquals("/a", read(LOCATION, LOCATION + "=/a\nzookeeper.ssl.keystore.location=/b"));
    }

    @Test
    void aKeyThatWeakensTlsNeedsItsExactCase() throws ConfigException {
        assertEquals("unset", read("zookeeper.ssl.hostnameVerification", "zookeeper.ssl.hostnameverification=false"));
    }
}
