package org.lockstep.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;

/** Finds data directories that the operating system or Debian's ZooKeeper package would delete. */
@NullMarked
public final class DirectoryHazards {
    private static final String ALLOW_TEMPORARY = "ZOO_ALLOW_TEMPORARY_DATA";
    private static final List<String> TEMPORARY = List.of("/tmp", "/var/tmp", "/run", "/dev/shm");
    private static final List<String> PURGED = List.of("/var/lib/zookeeper", "/var/log/zookeeper");

    /** Stays after the package is removed, until it is purged. */
    private static final Path PURGE_SCRIPT = Path.of("/var/lib/dpkg/info/zookeeper.postrm");

    private static final Path ENABLED_SERVICE = Path.of("/etc/rc2.d/S01zookeeper");
    private static final String RECIPE = " (docs/tasks/migration.md, \"Replace Debian's package\")";

    private DirectoryHazards() {}

    /** The warnings for the log and for {@code doctor}. */
    public static List<String> of(ServerConfig config) {
        List<String> warnings = new ArrayList<>();
        warningFor("dataDir", config.dataDir()).ifPresent(warnings::add);
        if (!config.dataLogDir().equals(config.dataDir())) {
            warningFor("dataLogDir", config.dataLogDir()).ifPresent(warnings::add);
        }
        if (Files.isExecutable(ENABLED_SERVICE)) {
            warnings.add("Debian's zookeeper service is still enabled, and can take the ports at the next boot. If this"
                    + " server replaces it, run: systemctl disable zookeeper" + RECIPE);
        }
        return warnings;
    }

    /** The packaged unit forbids a temporary directory. Elsewhere it may be a test's, or that of the sample file. */
    public static void refuseTemporary(ServerConfig config, Map<String, String> environment) throws ConfigException {
        for (Path directory : List.of(config.dataDir(), config.dataLogDir())) {
            if ("false".equals(environment.get(ALLOW_TEMPORARY)) && isBelow(directory, TEMPORARY)) {
                throw new ConfigException(directory + " is in a temporary directory, which a reboot can empty; move the"
                        + " data to /var/lib/lockstep, and change dataDir and dataLogDir" + RECIPE);
            }
        }
    }

    private static Optional<String> warningFor(String key, Path directory) {
        if (isBelow(directory, TEMPORARY)) {
            return Optional.of(key + " " + directory + " is in a temporary directory, which a reboot or a restart of"
                    + " the service can empty. To keep the data, move it and change " + key);
        }
        if (isBelow(directory, PURGED) && Files.exists(PURGE_SCRIPT)) {
            return Optional.of("Purging Debian's zookeeper package would delete " + key + " " + directory
                    + ". Stop this server, move the data and change " + key + " first" + RECIPE);
        }
        return Optional.empty();
    }

    /** Losing a symbolic link to the data is nearly as bad as losing its target, so both count. */
    private static boolean isBelow(Path directory, List<String> parents) {
        return Stream.of(directory.toAbsolutePath().normalize(), realPath(directory))
                .anyMatch(path -> parents.stream().anyMatch(path::startsWith));
    }

    private static Path realPath(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException notCreatedYet) {
            return directory;
        }
    }
}
