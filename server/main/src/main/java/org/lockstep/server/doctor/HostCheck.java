package org.lockstep.server.doctor;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.LmdbLibrary;
import org.lockstep.files.NativeDirectory;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.natives.NativeLibraries;

/** What hardened hosts and containers take away: an executable temporary directory, a writable root, a user name. */
@NullMarked
final class HostCheck {
    /** The JVM's name for a user without a passwd entry. */
    private static final String NO_NAME = "?";

    private HostCheck() {}

    static void run(ServerConfig config, Report report) {
        report.ok("user", "running as " + user());
        libraries(config, report);
        if (!Files.isWritable(NativeDirectory.temporary())) {
            report.warn(
                    "directories",
                    NativeDirectory.temporary()
                            + " is not writable; the server runs without it, but verifying a backup or restoring one over HTTP needs -Djava.io.tmpdir");
        }
        String logs = System.getProperty("zookeeper.log.dir");
        if (logs != null && !Files.isWritable(FreeBytes.nearestExisting(Path.of(logs)))) {
            report.warn(
                    "directories",
                    logs + " is not writable by " + user()
                            + "; 'zkServer.sh start', the audit log and heap dumps need it, so set ZOO_LOG_DIR");
        }
    }

    /** The user's name, or else the uid. */
    static String user() {
        String name = System.getProperty("user.name", NO_NAME);
        try {
            return name.equals(NO_NAME) ? "uid " + Files.getAttribute(Path.of("/proc/self"), "unix:uid") : name;
        } catch (IOException | UnsupportedOperationException e) {
            return "a user without a name";
        }
    }

    /** Loads them as the server does. */
    private static void libraries(ServerConfig config, Report report) {
        Optional<String> fallback;
        try {
            fallback = NativeLibraries.loadFromDataDirectory(config);
            LmdbLibrary.require(config.dataDir());
        } catch (DataDirectoryException e) {
            report.fail("libraries", String.valueOf(e.getMessage()));
            return;
        }
        String source = NativeDirectory.installed(NativeDirectory.LMDB)
                .map(file -> "they are installed in " + file.getParent())
                .or(() -> fallback)
                .orElse("they are unpacked in " + NativeDirectory.temporary());
        String names = "LMDB" + (Epoll.isAvailable() ? ", epoll" : "") + (OpenSsl.isAvailable() ? ", BoringSSL" : "");
        report.ok("libraries", "loaded " + names + "; " + source);
        if (!Epoll.isAvailable() && System.getProperty("os.name").equals("Linux")) {
            report.warn(
                    "libraries",
                    "Netty's epoll cannot be loaded, and RDMA and systemd's Type=notify need it: "
                            + Report.reason(Epoll.unavailabilityCause()));
        }
    }
}
