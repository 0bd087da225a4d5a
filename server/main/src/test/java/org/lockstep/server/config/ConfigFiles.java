package org.lockstep.server.config;

import java.nio.file.Path;

/** Reads configuration files for servers that share the test's JVM. */
public final class ConfigFiles {
    private ConfigFiles() {}

    /** As {@link ServerConfig#load}, but sets no system properties, which the other servers would see. */
    public static ServerConfig read(Path zooCfg) throws ConfigException {
        return ConfigReader.readFile(zooCfg, System.getProperties());
    }
}
