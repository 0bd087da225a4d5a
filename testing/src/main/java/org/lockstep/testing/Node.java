package org.lockstep.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;

/** One server of this process, which may be stopped and started again on the same port and data. Not thread-safe. */
final class Node {
    static final String HOST = "127.0.0.1";

    private final Path directory;
    private final Properties settings = new Properties();
    private org.lockstep.server.LockstepServer server;

    /** @param settings what differs from a quick server that loses nothing but in a power cut */
    Node(Path directory, int clientPort, Properties settings) {
        this.directory = directory;
        this.settings.setProperty("fsyncPolicy", "no-sync");
        this.settings.setProperty("snapshotIntervalMillis", "0");
        this.settings.setProperty("maxClientCnxns", "0");
        this.settings.setProperty("4lw.commands.whitelist", "*");
        this.settings.setProperty("admin.enableServer", "false");
        this.settings.setProperty("clientPort", String.valueOf(clientPort));
        this.settings.setProperty("clientPortAddress", HOST);
        this.settings.setProperty("dataDir", directory.toString());
        this.settings.putAll(settings);
    }

    void start() {
        if (server != null) {
            return;
        }
        try {
            server = org.lockstep.server.LockstepServer.start(ServerConfig.of(settings));
        } catch (ConfigException | StartException e) {
            throw new IllegalStateException("Cannot start the test server: " + e.getMessage(), e);
        }
        // After a stop it is the same port again: clients know it.
        settings.setProperty("clientPort", String.valueOf(server.clientPort()));
    }

    void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    boolean runs() {
        return server != null;
    }

    /** The servers of the view that this one is in; none while it does not serve. */
    List<Integer> memberIds() {
        return server == null ? List.of() : server.memberIds();
    }

    int clientPort() {
        return Integer.parseInt(settings.getProperty("clientPort"));
    }

    Path directory() {
        return directory;
    }

    static Path newDirectory() {
        try {
            return Files.createTempDirectory("lockstep-testing");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path directory) {
        try {
            DirectoryReplacement.deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
