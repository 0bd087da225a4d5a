package org.lockstep.compat.migration;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.ServerOptions;

/** Servers of Apache ZooKeeper of other versions than the client's; Maven puts their jars into {@code target/zookeeper}. */
public final class ApacheVersions {
    public static final String NEWEST = "3.10.0";

    private static final Path JARS = Path.of("target", "zookeeper");
    private static final List<String> ALL = List.of("3.4.14", "3.5.10", "3.6.4", "3.7.2", "3.8.4", "3.9.7", NEWEST);

    private ApacheVersions() {}

    /** Those to be tried: the oldest and the newest; with {@code -Dmigration.versions=all} every one, or those that it lists. */
    static List<String> tried() {
        String asked = System.getProperty("migration.versions", "3.4.14," + NEWEST);
        return asked.equals("all") ? ALL : List.of(asked.split(","));
    }

    static ApacheProcess server(String version, ServerOptions options) throws IOException {
        return new ApacheProcess(options, jars(version));
    }

    /** The class path of that version. */
    public static String jars(String version) throws IOException {
        try (Stream<Path> jars = Files.list(JARS)) {
            String own = jars.filter(jar -> jar.getFileName().toString().endsWith("-" + version + ".jar"))
                    .map(jar -> jar.toAbsolutePath().toString()).collect(Collectors.joining(File.pathSeparator));
            if (own.isEmpty()) {
                throw new IOException("no jars of ZooKeeper " + version + " in " + JARS.toAbsolutePath());
            }
            return own;
        }
    }
}
