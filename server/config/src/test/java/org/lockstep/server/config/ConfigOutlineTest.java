package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.server.config.ConfigOutline.ClientAddress;

class ConfigOutlineTest {
    @TempDir
    private Path directory;

    /** The server's id is 2. Spaces separate the lines. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            clientPort=5 fsyncPolicy=typo server.9=typo,              localhost, 5, false
            clientPort=5 ssl.keyStore.location=C:\\users,              localhost, 5, false
            clientPort=5 dynamicConfigFile=/missing,                  localhost, 5, false
            clientPort=5 server.2=b:1:2;0.0.0.0:5,                    localhost, 5, false
            server.1=a:1:2;a:4 server.2=b:1:2;[::1]:5,                ::1,       5, false
            server.1=a:1:2;a:4 server.3=c:1:2;c:4,                    localhost, 4, false
            server.1=a:1:2;;a:4 server.2=b:1:2;;b:6,                  b,         6, true
            clientPort=5 secureClientPort=6,                          localhost, 5, false
            clientPort=0 secureClientPort=6 secureClientPortAddress=s, s,        6, true
            """)
    void findsTheClientAddress(String lines, String host, int port, boolean tls) throws Exception {
        assertEquals(
                Optional.of(new ClientAddress(host, port, tls)), read(lines).clientAddress());
    }

    @Test
    void reportsABadLineThatShouldHaveThePort() {
        ConfigException e = assertThrows(ConfigException.class, () -> read("server.2=typo"));
        assertTrue(String.valueOf(e.getMessage()).contains("server.2=typo is not a valid server line"), e::toString);
    }

    @Test
    void reportsABadEscapeInTheDataDirectory() {
        ConfigException e = assertThrows(ConfigException.class, () -> read("clientPort=5 dataDir=C:\\users"));
        assertTrue(String.valueOf(e.getMessage()).contains("line 3: \\u must be followed by"), e::toString);
    }

    private ConfigOutline read(String lines) throws Exception {
        Files.writeString(directory.resolve("myid"), "2");
        String text = "dataDir=" + directory + "\n" + lines.replace(' ', '\n');
        return ConfigOutline.read(
                Files.writeString(directory.resolve("zoo.cfg"), text).toString());
    }
}
