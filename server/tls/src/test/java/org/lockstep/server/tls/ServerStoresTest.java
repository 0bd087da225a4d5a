package org.lockstep.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ServerConfig;

class ServerStoresTest {
    @Test
    void aStandaloneServerHasAHostOnlyWithAServerLine(@TempDir Path data) throws Exception {
        Properties settings = new Properties();
        settings.put("dataDir", data.toString());
        settings.put("clientPort", "2181");
        assertEquals(List.of(), ServerStores.of(ServerConfig.of(settings)).hosts());

        settings.put("server.1", "zk1.test:2888:3888");
        List<String> hosts = ServerStores.of(ServerConfig.of(settings)).hosts();
        assertEquals(List.of("zk1.test"), hosts);
    }
}
