package org.lockstep.server.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Properties;

/** Which Lockstep this is, and which ZooKeeper it stands for. */
public final class Version {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT);
    private static final Properties VERSIONS = load();

    private Version() {}

    /** Lockstep's own version, as in its pom. */
    public static String lockstep() {
        return VERSIONS.getProperty("lockstep.version");
    }

    /** The abbreviated commit of the sources, with "-dirty" if they were changed; "unknown" for a build without git. */
    public static String commit() {
        return VERSIONS.getProperty("lockstep.commit", "unknown");
    }

    /** For people: "0.5.0 (commit 1a2b3c4d)". */
    public static String withCommit() {
        return lockstep() + " (commit " + commit() + ")";
    }

    /** What {@code --version} prints. */
    public static String line() {
        return "Lockstep, version " + withCommit() + ", serving clients of Apache ZooKeeper " + zooKeeper();
    }

    /** The ZooKeeper release whose behaviour clients find here. */
    public static String zooKeeper() {
        return VERSIONS.getProperty("zookeeper.version");
    }

    /**
     * For {@code srvr}, {@code mntr} and {@code envi}: starts with ZooKeeper's number, ends with a date as ZooKeeper writes it,
     * as clients and monitors parse both. The date is that of the build's output, so that two builds of one source are equal.
     */
    public static String full() {
        return zooKeeper() + "-lockstep-" + lockstep() + "-" + commit() + ", built on " + builtOn(VERSIONS.getProperty("built"));
    }

    /** @param timestamp as Maven takes it for reproducible builds: ISO 8601, or seconds since the epoch */
    static String builtOn(String timestamp) {
        Instant instant = timestamp.matches("\\d+") ? Instant.ofEpochSecond(Long.parseLong(timestamp))
            : OffsetDateTime.parse(timestamp).toInstant();
        return DATE.format(instant.atOffset(ZoneOffset.UTC));
    }

    /** What {@code zkServer.sh version} prints. */
    public static void main(String[] arguments) {
        System.out.println(line());
    }

    private static Properties load() {
        Properties versions = new Properties();
        try (InputStream in = Version.class.getResourceAsStream("/lockstep-version.properties");
                InputStream commit = Version.class.getResourceAsStream("/org/lockstep/commit.properties")) {
            if (in == null) {
                throw new IllegalStateException("lockstep-version.properties is not on the class path");
            }
            versions.load(in);
            if (commit != null) { // an IDE's build does not write it
                versions.load(commit);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return versions;
    }
}
