package org.lockstep.server.storage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;

class DirectoryHazardsTest {
    private static final Map<String, String> UNIT = Map.of("ZOO_ALLOW_TEMPORARY_DATA", "false");

    private static void check(String dataDir, String dataLogDir, Map<String, String> environment)
            throws ConfigException {
        Properties settings = new Properties();
        settings.putAll(Map.of("dataDir", dataDir, "dataLogDir", dataLogDir, "clientPort", "2181"));
        DirectoryHazards.refuseTemporary(ServerConfig.of(settings), environment);
    }

    @Test
    void onlyThePackagedUnitRefusesATemporaryDirectory() throws Exception {
        check("/tmp/nowhere", "/tmp/nowhere", Map.of());
        check("/nowhere", "/nowhere", UNIT);
        assertThrows(ConfigException.class, () -> check("/tmp/nowhere", "/nowhere", UNIT));
        ConfigException refusal = assertThrows(ConfigException.class, () -> check("/nowhere", "/run/nowhere", UNIT));
        assertTrue(refusal.getMessage().startsWith("/run/nowhere is in a temporary directory"), refusal::getMessage);
    }
}
