package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server must be able to start from the files that it has rewritten. */
class DynamicConfigFileTest {
    private static final String SECOND = "server.2=zk2:2888:3888:participant;0.0.0.0:2181\n";

    @TempDir
    Path dir;

    private Path zooCfg;

    private ServerConfig configure(String ownLine, String... keys) throws Exception {
        Files.writeString(dir.resolve("myid"), "1");
        Path dynamic = Files.writeString(dir.resolve("first"), ownLine + "\n" + SECOND);
        zooCfg = Files.createDirectories(dir.resolve("conf #1")).resolve("zoo.cfg");
        Files.writeString(
                zooCfg,
                "# gr\u00f6\u00dfe\nDynamicConfigFile = \\\n " + dynamic + "\ndataDir=" + dir + "\n"
                        + String.join("\n", keys),
                StandardCharsets.ISO_8859_1);
        return ConfigReader.readFile(zooCfg, System.getProperties());
    }

    private Optional<Path> update(ServerConfig config, String lines) throws Exception {
        return DynamicConfigFile.of(config, zooCfg, directory -> {}).update(ServerList.read(lines), 0x200000005L);
    }

    @Test
    void zooCfgKeepsItsTextAndPermissionsAndEndsWithTheNewName() throws Exception {
        ServerConfig config = configure("server.1=zk1:2888:3888:observer;2181", "reconfigEnabled=true");
        Files.setPosixFilePermissions(zooCfg, PosixFilePermissions.fromString("rw-------"));
        String lines = "server.1=zk1:2888:3888:participant;0.0.0.0:2182\n" + SECOND;

        Path written = update(config, lines).orElseThrow();
        assertEquals(zooCfg.resolveSibling("zoo.cfg.dynamic.200000005"), written);
        assertEquals(lines, Files.readString(written));
        List<String> text = Files.readAllLines(zooCfg, StandardCharsets.ISO_8859_1);
        assertEquals(List.of("# gr\u00f6\u00dfe", "dataDir=" + dir, "reconfigEnabled=true"), text.subList(0, 3));
        assertTrue(text.size() == 4 && text.get(3).startsWith("dynamicConfigFile="), text.toString());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(zooCfg)));
        ServerConfig restarted = ConfigReader.readFile(zooCfg, System.getProperties());
        assertEquals(lines + "version=200000005", restarted.ensemble().membershipText());

        Files.writeString(written, "edited");
        assertEquals(Optional.empty(), update(restarted, lines));
        assertEquals("edited", Files.readString(written));
    }

    @Test
    void theOwnLineNeverContradictsZooCfg() throws Exception {
        ServerConfig config = configure(
                "server.1=0.0.0.0:2888:3888", "reconfigEnabled=true", "clientPort=2181", "clientPortAddress=127.0.0.1");
        Path written = update(config, "server.1=zk1:2888:3888;2181\n" + SECOND).orElseThrow();
        assertEquals("server.1=0.0.0.0:2888:3888:participant;127.0.0.1:2181\n" + SECOND, Files.readString(written));
        assertEquals(2181, ConfigReader.readFile(zooCfg, System.getProperties()).clientPort());
    }

    @Test
    void withReconfigOffTheFilesAreLeftAlone() throws Exception {
        assertNull(DynamicConfigFile.of(configure("server.1=zk1:2888:3888;2181"), zooCfg, directory -> {}));
    }
}
