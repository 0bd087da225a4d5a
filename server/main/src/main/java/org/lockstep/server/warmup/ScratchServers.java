package org.lockstep.server.warmup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.wire.door.InheritedListeners;

/** The servers of a {@link WarmUp} or a {@link TrainingLoad}. They run in this process, on loopback ports. */
@NullMarked
final class ScratchServers implements AutoCloseable {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final long SERVING_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ScratchServer.Starter starter;
    private final List<ServerConfig> configs = new ArrayList<>();
    private final List<ScratchServer> started = new ArrayList<>();

    /** Starts nothing yet. A single server is standalone. */
    ScratchServers(ScratchServer.Starter starter, Path directory, int count) throws IOException, ConfigException {
        this.starter = starter;
        Properties settings = new Properties();
        settings.setProperty("clientPort", "0");
        settings.setProperty("clientPortAddress", HOST.getHostAddress());
        settings.setProperty("maxClientCnxns", "0");
        settings.setProperty("diskReserveBytes", "0");
        settings.setProperty("snapshotIntervalMillis", "0");
        settings.setProperty("cacheBytes", "1m");
        if (count > 1) {
            addEnsemble(settings, count);
        }
        for (int id = 1; id <= count; id++) {
            Path dataDir = Files.createDirectory(directory.resolve("server" + id));
            Files.writeString(dataDir.resolve("myid"), id + "\n");
            settings.setProperty("dataDir", dataDir.toString());
            configs.add(ServerConfig.isolated(settings));
        }
    }

    private static void addEnsemble(Properties settings, int count) throws IOException {
        settings.setProperty("transport", "tcp");
        String host = HOST.getHostAddress().contains(":") ? "[::1]" : HOST.getHostAddress();
        List<ServerSocket> ports = new ArrayList<>();
        try {
            for (int id = 1; id <= count; id++) {
                ServerSocket port = new ServerSocket(0, 1, HOST);
                ports.add(port);
                // The election port is required, but never used.
                settings.setProperty("server." + id, host + ":" + port.getLocalPort() + ":" + id);
            }
        } finally {
            for (ServerSocket port : ports) {
                port.close();
            }
        }
    }

    ServerConfig firstConfig() {
        return configs.get(0);
    }

    /** Starts all servers, and returns them once they serve. */
    List<ScratchServer> start() throws IOException, StartException {
        for (ServerConfig config : configs) {
            start(config, new InheritedListeners());
        }
        for (ScratchServer server : started) {
            awaitServing(server);
        }
        return List.copyOf(started);
    }

    static void awaitServing(ScratchServer server) throws IOException {
        long startNanos = System.nanoTime();
        while (server.heir().service() != Inheritance.Service.FULL) {
            if (System.nanoTime() - startNanos > SERVING_WAIT_NANOS) {
                throw new IOException("the scratch servers have formed no view");
            }
            LockSupport.parkNanos(CHECK_NANOS);
        }
    }

    ScratchServer start(ServerConfig config, InheritedListeners listeners) throws StartException {
        ScratchServer server = starter.start(config, listeners);
        started.add(server);
        return server;
    }

    @Override
    public void close() {
        started.forEach(ScratchServer::close);
    }
}
