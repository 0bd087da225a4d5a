package org.lockstep.server.serving;

import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;

/** Embedded standalone servers for tests. {@code EmbeddedEnsemble} has the ensembles. */
public final class TestServer {
    private TestServer() {}

    /** A server's defaults, on any free port of loopback unless the keys name one. */
    public static ServerConfig config(Path dataDir, String... keysAndValues) throws ConfigException {
        Properties cfg = new Properties();
        cfg.setProperty("dataDir", dataDir.toString());
        cfg.setProperty("clientPort", "0");
        cfg.setProperty("clientPortAddress", "127.0.0.1");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            cfg.setProperty(keysAndValues[i], keysAndValues[i + 1]);
        }
        return ServerConfig.of(cfg);
    }

    /** Starts a server that takes any number of {@link TestClient}s, and keeps their silent sessions. */
    static LockstepServer start(Path dataDir, String... keysAndValues) throws Exception {
        Stream<String> forClients = Stream.of("tickTime", "500", "maxSessionTimeout", "600000", "maxClientCnxns", "0");
        return LockstepServer.start(config(dataDir, Stream.concat(forClients, Stream.of(keysAndValues)).toArray(String[]::new)));
    }
}
