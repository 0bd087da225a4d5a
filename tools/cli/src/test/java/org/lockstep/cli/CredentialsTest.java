package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.cli.Credentials.MIGRATE_FILE;
import static org.lockstep.cli.Credentials.SUPER_FILE;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Which password a command uses, and when it warns. */
class CredentialsTest {
    private final Credentials noOption = new Credentials();
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void everyVariableServesEveryCommand() throws IOException {
        for (Map<String, String> environment : List.of(
                Map.of(SUPER_FILE, file("pw")), Map.of(MIGRATE_FILE, file("pw")), Map.of("ZK_AUTH", "super:pw"))) {
            assertEquals(Optional.of("super:pw"), noOption.anyUser(environment, warnings::add));
            assertEquals("super:pw", noOption.superUser(environment, SUPER_FILE));
            assertEquals("super:pw", noOption.superUser(environment, MIGRATE_FILE));
        }
    }

    @Test
    void theOptionComesFirstAndThenTheCommandsOwnVariable() throws IOException {
        Map<String, String> all = Map.of(SUPER_FILE, file("one"), MIGRATE_FILE, file("two"), "ZK_AUTH", "bob:three");
        assertEquals("super:one", noOption.superUser(all, SUPER_FILE));
        assertEquals("super:two", noOption.superUser(all, MIGRATE_FILE));
        assertEquals(Optional.of("bob:three"), noOption.anyUser(all, warnings::add));

        Credentials option = new Credentials(Path.of(file("four")));
        assertEquals("super:four", option.superUser(all, SUPER_FILE));
        assertEquals(Optional.of("super:four"), option.anyUser(all, warnings::add));
    }

    @Test
    void anUnusableVariableStopsOnlyCommandsThatNeedThePassword() {
        Path missing = directory.resolve("missing");
        Map<String, String> environment = Map.of(SUPER_FILE, missing.toString());
        assertEquals(Optional.empty(), noOption.anyUser(environment, warnings::add));
        assertTrue(warnings.get(0).contains(missing.toString()), warnings.toString());
        assertThrows(ZooKeeperDataException.class, () -> noOption.superUser(environment, SUPER_FILE));
        assertThrows(ZooKeeperDataException.class, () -> new Credentials(missing).anyUser(Map.of(), warnings::add));
    }

    @Test
    void aUserWithTlsSettingsIsWarnedOnceOfAPlaintextPort() throws Exception {
        InetSocketAddress port = InetSocketAddress.createUnresolved("zk1.test", 2181);
        new Connector(ToolTls.of(Map.of(), ServerStores.NONE), warnings::add).warnOfPlaintext(port);
        assertEquals(List.of(), warnings);

        Path zooCfg = Files.writeString(directory.resolve("zoo.cfg"), "clientPort=2181\nssl.keyStore.location=a.pem");
        Connector connector = new Connector(ToolTls.of(Map.of(), ServerStores.of(zooCfg)), warnings::add);
        connector.warnOfPlaintext(port);
        connector.warnOfPlaintext(port);
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("zk1.test:2181 without TLS"), warnings.toString());
    }

    private String file(String password) throws IOException {
        Path file = Files.writeString(directory.resolve(password), password);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }
}
