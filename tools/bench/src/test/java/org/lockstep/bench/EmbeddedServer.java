package org.lockstep.bench;

import java.nio.file.Path;
import java.util.Properties;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;

/** Starts Lockstep inside the test's JVM, which saves the seconds that a server process and its class archive take. */
public final class EmbeddedServer {
    private EmbeddedServer() {}

    public static LockstepServer start(Path dataDir) throws Exception {
        Properties config = new Properties();
        config.setProperty("dataDir", dataDir.toString());
        config.setProperty("clientPort", "0");
        config.setProperty("clientPortAddress", ServerProcess.HOST);
        config.setProperty("admin.enableServer", "false");
        config.setProperty("fsyncPolicy", "no-sync");
        config.setProperty("maxSessionTimeout", Long.toString(ServerProcess.PATIENCE.toMillis()));
        return LockstepServer.start(ServerConfig.of(config));
    }
}
