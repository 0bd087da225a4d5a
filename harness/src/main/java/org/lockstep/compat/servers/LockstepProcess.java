package org.lockstep.compat.servers;

import java.util.List;
import java.util.Properties;

/** Lockstep, from the classes on this JVM's class path or another build. {@code fsyncPolicy} is set as any other key of zoo.cfg. */
public final class LockstepProcess extends ServerProcess {
    private final ServerOptions options;

    public LockstepProcess(ServerOptions options) {
        super(options);
        this.options = options;
    }

    @Override
    protected String classPath(String given) {
        return options.lockstepJars() == null ? given : options.lockstepJars();
    }

    @Override
    protected String mainClass() {
        return "org.lockstep.server.Main";
    }

    @Override
    protected List<String> requiredJvmFlags() {
        return List.of(
                "--add-opens", "java.base/java.nio=ALL-UNNAMED",
                "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
                "-XX:G1HeapRegionSize=4m"); // as bin/zkServer.sh
    }

    @Override
    protected void completeConfig(Properties config) {
        config.putIfAbsent("admin.enableServer", "false");
    }

    @Override
    protected ServerProcess another(ServerOptions others) {
        return new LockstepProcess(others.lockstepJars(options.lockstepJars()));
    }

    @Override
    public String name() {
        return "Lockstep";
    }
}
