package org.lockstep.compat.servers;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** Lockstep, from the classes on this JVM's class path or another build. {@code fsyncPolicy} is set as any other key of zoo.cfg. */
public final class LockstepProcess extends ServerProcess {
    /** The flags that {@code bin/zkEnv.sh} gives a server for LMDB and Netty. */
    public static final List<String> JDK_ACCESS = List.of(
            "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
            "--add-opens", "java.base/java.nio=ALL-UNNAMED",
            "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED");

    /** Lets an earlier release cope with large znodes. */
    private static final List<String> RELEASED_TUNING = List.of("-XX:G1HeapRegionSize=4m");

    public LockstepProcess(ServerOptions options) {
        super(options);
    }

    @Override
    protected String classPath(String given) {
        return options().lockstepJars() == null ? given : options().lockstepJars();
    }

    @Override
    protected String mainClass() {
        return "org.lockstep.server.Main";
    }

    @Override
    protected List<String> requiredJvmFlags() {
        List<String> flags = new ArrayList<>(JDK_ACCESS);
        boolean isThisBuild = options().lockstepJars() == null;
        flags.addAll(isThisBuild ? ScriptTuning.flags(options()) : RELEASED_TUNING);
        return flags;
    }

    @Override
    protected void completeConfig(Properties config) {
        config.putIfAbsent("admin.enableServer", "false");
    }

    @Override
    protected ServerProcess another(ServerOptions others) {
        return options().lockstepJars() == null ? new TrialServer(others) : new LockstepProcess(others.lockstepJars(options().lockstepJars()));
    }

    @Override
    public String name() {
        return "Lockstep";
    }
}
