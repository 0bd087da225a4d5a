package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Ports;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.door.FreePorts;

/** An embedded server opens no admin port, whatever its configuration says. */
class AdminAddressTest {
    @Tag("slow")
    @Tag("release")
    @ParameterizedTest
    @CsvSource({"false, check admin.enableServer", "true, admin.serverAddress and the firewall"})
    void aServerThatWasDownIsAskedAgainAndItsMissingAdminServerIsExplained(
            String enabled, String advice, @TempDir Path data) throws Exception {
        int port = FreePorts.next();
        Connector connector = new Connector(ToolTls.of(Map.of(), ServerStores.NONE), warning -> {});
        AdminAddress address = new AdminAddress("127.0.0.1:" + port, true, connector, false);
        assertEquals("http://127.0.0.1:" + port, address.url());

        Properties settings = new Properties();
        settings.put("dataDir", data.toString());
        settings.put("clientPortAddress", "127.0.0.1");
        settings.put("clientPort", Integer.toString(port));
        settings.put("admin.enableServer", enabled);
        settings.put("admin.serverPort", Integer.toString(FreePorts.next()));
        LockstepServer server = LockstepServer.start(ServerConfig.of(settings), (what, cause) -> {});
        try {
            String message =
                    assertThrows(Ports.WrongPortException.class, address::url).getMessage();
            assertTrue(message.contains(advice), message);
        } finally {
            server.close();
        }
    }
}
