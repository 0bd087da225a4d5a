package org.lockstep.compat.servers;

import java.io.File;
import java.util.List;
import java.util.Properties;
import org.apache.zookeeper.ZooKeeper;

/**
 * Apache ZooKeeper, from the jar on this JVM's class path: standalone, or a quorum peer when zoo.cfg has {@code server.N}
 * lines. Its admin server is off. {@code forceSync=no} is set as any other key.
 */
public final class ApacheProcess extends ServerProcess {
    private final boolean quorum;
    private final String jars;

    public ApacheProcess(ServerOptions options) {
        this(options, options.apacheJars() != null ? options.apacheJars()
                : ZooKeeper.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    }

    /** @param jars a class path with ZooKeeper of another version */
    public ApacheProcess(ServerOptions options, String jars) {
        super(options);
        this.jars = jars;
        quorum = options.zooCfg() != null || options.config().stringPropertyNames().stream().anyMatch(key -> key.startsWith("server."));
    }

    @Override
    protected String mainClass() {
        return quorum
                ? "org.apache.zookeeper.server.quorum.QuorumPeerMain"
                : "org.apache.zookeeper.server.ZooKeeperServerMain";
    }

    /** Lockstep's jar, which this JVM has too, holds a class of the same name as ZooKeeper's main: the first one counts. */
    @Override
    protected String classPath(String given) {
        return jars + File.pathSeparator + given;
    }

    @Override
    protected List<String> requiredJvmFlags() {
        return List.of("-Dzookeeper.jmx.log4j.disable=true");
    }

    @Override
    protected void completeConfig(Properties config) {
        config.putIfAbsent("admin.enableServer", "false");
    }

    @Override
    protected ServerProcess another(ServerOptions others) {
        return new ApacheProcess(others, jars);
    }

    @Override
    public String name() {
        return "Apache ZooKeeper";
    }
}
