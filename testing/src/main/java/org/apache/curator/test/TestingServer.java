package org.apache.curator.test;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.Properties;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.testing.LockstepServer;

/** One server in this process. Started by its constructors unless they are told otherwise. */
public class TestingServer implements Closeable {
    private final InstanceSpec spec;
    private LockstepServer server;

    public TestingServer() throws Exception {
        this(-1, null, true);
    }

    public TestingServer(boolean start) throws Exception {
        this(-1, null, start);
    }

    public TestingServer(int port) throws Exception {
        this(port, null, true);
    }

    public TestingServer(int port, boolean start) throws Exception {
        this(port, null, start);
    }

    public TestingServer(int port, File tempDirectory) throws Exception {
        this(port, tempDirectory, true);
    }

    public TestingServer(int port, File tempDirectory, boolean start) throws Exception {
        this(new InstanceSpec(tempDirectory, port, -1, -1, true, -1), start);
    }

    public TestingServer(InstanceSpec spec, boolean start) throws Exception {
        this.spec = spec;
        this.server = start ? launch(spec) : null;
    }

    private static LockstepServer launch(InstanceSpec spec) throws Exception {
        return LockstepServer.start(spec.getDataDirectory().toPath(), spec.getPort(), settings(spec));
    }

    public int getPort() {
        return spec.getPort();
    }

    public File getTempDirectory() {
        return spec.getDataDirectory();
    }

    public String getConnectString() {
        return spec.getConnectString();
    }

    /** Starts the server unless it runs. */
    public void start() throws Exception {
        if (server == null) {
            server = launch(spec);
        }
    }

    static Properties settings(InstanceSpec spec) {
        Properties settings = new Properties();
        spec.getCustomProperties().forEach((key, value) -> settings.setProperty(key, String.valueOf(value)));
        if (spec.getTickTime() > 0) {
            settings.setProperty("tickTime", String.valueOf(spec.getTickTime()));
        }
        if (spec.getMaxClientCnxns() >= 0) {
            settings.setProperty("maxClientCnxns", String.valueOf(spec.getMaxClientCnxns()));
        }
        return settings;
    }

    /** Ends the server; its data stays. */
    public void stop() throws IOException {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Ends the server and starts it again on the same port and data. */
    public void restart() throws Exception {
        stop();
        start();
    }

    /** Ends the server and deletes its data, unless its specification says to keep it. */
    @Override
    public void close() throws IOException {
        stop();
        cleanUp(spec);
    }

    static void cleanUp(InstanceSpec spec) throws IOException {
        if (spec.deleteDataDirectoryOnClose()) {
            DirectoryReplacement.deleteTree(spec.getDataDirectory().toPath());
        }
    }
}
